import type { JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type UPlot from 'uplot'
import { Problem } from '../shared/parts.tsx'

export interface Series {
  readonly label: string
  /** A colour of base.css, such as `accent`. */
  readonly colour: string
  readonly values: readonly (number | null)[]
}

interface ChartProps {
  readonly title: string
  /** Bars lie on top of each other, the last one in front. */
  readonly shape: 'bars' | 'lines'
  /** Milliseconds since 1970. */
  readonly times: readonly number[]
  readonly series: readonly Series[]
  /** Writes a value with its unit, for the axis and for the legend. */
  readonly tick: (value: number) => string
  readonly legend?: (value: number) => string
}

/** Pixels. */
const HEIGHT = 200
/** Distances between ticks: a count has no fractions. */
const STEPS = [1, 10, 100, 1_000, 10_000, 100_000].flatMap((power) => [power, 2 * power, 5 * power])

const clock = (ms: number): string =>
  new Date(Math.round(ms / 60_000) * 60_000).toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' })

export function Chart(props: ChartProps): JSX.Element {
  const { series, times, title } = props
  const place = useRef<HTMLDivElement>(null)
  const [chart, setChart] = useState<UPlot>()
  const [error, setError] = useState<Error>()
  // New data goes into the existing chart, which keeps hidden series and the scroll position.
  useEffect(() => chart?.setData([[...times], ...series.map(({ values }) => [...values])]), [chart, series])
  useEffect(() => {
    const gone = new AbortController()
    const { signal } = gone
    const draw = ({ default: Plot }: { readonly default: typeof UPlot }): void => {
      const box = place.current
      if (signal.aborted || !box) return
      const plot = new Plot(optionsOf(Plot, box, props), [[], ...series.map(() => [])], box)
      const resize = new ResizeObserver(() => plot.setSize({ width: box.clientWidth, height: HEIGHT }))
      resize.observe(box)
      matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => plot.redraw(), { signal })
      signal.addEventListener('abort', () => (resize.disconnect(), plot.destroy()))
      setChart(plot)
    }
    import('uplot').then(draw, () => setError(new Error('The chart could not be loaded. Reload the page.')))
    return () => gone.abort()
  }, [])
  return (
    <section class="card" aria-label={title}>
      <h2>{title}</h2>
      <Problem error={error} />
      <div ref={place} class="chart" aria-hidden="true" />
    </section>
  )
}

function optionsOf(
  Plot: typeof UPlot,
  box: HTMLElement,
  { series, shape, tick, legend = tick }: ChartProps,
): UPlot.Options {
  /** A canvas knows no variables, so the browser computes the colour at each drawing. */
  const colourOf = (name: string) => (): string => {
    box.style.outlineColor = `var(--${name})`
    return getComputedStyle(box).outlineColor
  }
  const axis = { stroke: colourOf('quiet'), font: `12px ${getComputedStyle(box).fontFamily}`, ticks: { show: false } }
  return {
    width: box.clientWidth,
    height: HEIGHT,
    ms: 1,
    padding: [8, 16, 0, 0],
    cursor: { y: false, drag: { x: false }, points: { show: false } },
    legend: { markers: { width: 0, fill: (_, at) => `var(--${series[at - 1]?.colour})` } },
    scales: {
      x: { range: (_, from, to) => [from - (to - from) / 100, to + (to - from) / 100] },
      y: { range: (_, __, most) => [0, Math.max(1, most) * 1.1] },
    },
    series: [
      { label: 'Time', value: (_, at: number | null) => (at === null ? '–' : clock(at)) },
      ...series.map(({ colour, label }): UPlot.Series => ({
        label,
        stroke: colourOf(colour),
        value: (_, value: number | null) => (value === null ? '–' : legend(value)),
        ...(shape === 'bars'
          ? { width: 0, fill: colourOf(colour), paths: Plot.paths.bars?.({ size: [0.75] }), points: { show: false } }
          : { width: 2, points: { show: true, size: 6, fill: colourOf(colour) } }),
      })),
    ],
    axes: [
      { ...axis, size: 28, space: 70, grid: { show: false }, values: (_, all) => all.map(clock) },
      {
        ...axis,
        size: 60,
        incrs: STEPS,
        grid: { stroke: colourOf('line'), width: 1 },
        values: (_, all) => all.map(tick),
      },
    ],
  }
}
