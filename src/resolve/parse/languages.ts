/** Languages and their file extensions. The languages of one row share a runtime or a compiler, and so its errors. */
const GROUPS: readonly Readonly<Record<string, string>>[] = [
  {
    c: 'c h inc s',
    'c++': 'cc cpp cxx c++ hh hpp hxx inl ipp tcc tpp ino',
    cuda: 'cu cuh',
    'objective-c': 'm mm',
    swift: 'swift',
  },
  { java: 'java', kotlin: 'kt kts', scala: 'scala', groovy: 'groovy', clojure: 'clj cljc' },
  { javascript: 'js jsx cjs mjs vue svelte', typescript: 'ts tsx cts mts' },
  { elixir: 'ex exs', erlang: 'erl', gleam: 'gleam' },
  { csharp: 'cs' },
  { dart: 'dart' },
  { fortran: 'f f90 f95 f03' },
  { go: 'go' },
  { haskell: 'hs' },
  { julia: 'jl' },
  { lua: 'lua' },
  { nim: 'nim' },
  { ocaml: 'ml mli' },
  { perl: 'pl pm' },
  { php: 'php' },
  { protobuf: 'proto' },
  { python: 'py pyi pyx' },
  { r: 'r' },
  { ruby: 'rb' },
  { rust: 'rs' },
  { zig: 'zig' },
]

const BY_EXTENSION = new Map(
  GROUPS.flatMap(Object.entries<string>).flatMap(([language, extensions]) =>
    extensions.split(' ').map((extension) => [extension, language] as const),
  ),
)

/** Returns the language of a source file; undefined for other files. */
export const languageOf = (file = ''): string | undefined =>
  BY_EXTENSION.get(/\.([\w+]{1,6})$/.exec(file)?.[1]?.toLowerCase() ?? '')

/** Returns whether both languages are known, and have neither runtime nor compiler in common. */
export function languagesDiffer(a = '', b = ''): boolean {
  const [one, other] = [a, b].map((language) => GROUPS.find((group) => Object.hasOwn(group, language)))
  return one !== undefined && other !== undefined && one !== other
}
