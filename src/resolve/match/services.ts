import type { Occurrence } from '../occurrence.ts'
import { UNREACHED } from './words.ts'

type Message = Pick<Occurrence, 'params' | 'template'>

/** The usual ports of services. */
const SERVICES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    web: [80, 443, 3000, 5000, 8000, 8080, 8443],
    ssh: [22],
    mail: [25, 465, 587, 1025],
    sqlserver: [1433],
    oracle: [1521],
    docker: [2375, 2376],
    etcd: [2379],
    mysql: [3306],
    postgres: [5432],
    rabbitmq: [5672],
    redis: [6379],
    kubernetes: [6443],
    kafka: [9092],
    elasticsearch: [9200],
    memcached: [11_211],
    ollama: [11_434],
    mongodb: [27_017],
  }).flatMap(([service, ports]) => ports.map((port) => [String(port), service] as const)),
)

export const serviceAt = (port: string): string | undefined => SERVICES.get(port)

/** Returns the port that a program could not connect to; of several, the first standard one. */
export function unreachedPort({ params, template }: Message): string | undefined {
  // Python prints an address as a tuple.
  const portKind = template.includes('call failed (<q>, <n>') ? 'number' : 'port'
  const ports = params.filter(({ kind }) => kind === portKind).map(({ value }) => /\d+/.exec(value))
  const inUrls = params.filter(({ kind }) => kind === 'url').map(({ value }) => /(?<=:)\d+(?=\/|$)/.exec(value))
  // The port that was dialled may be that of a proxy.
  const all = (ports.length > 0 ? ports : inUrls).flatMap((port) => port?.[0] ?? [])
  return all.length > 0 && UNREACHED.test(template) ? (all.find((port) => SERVICES.has(port)) ?? all[0]) : undefined
}

/** Returns the service that a program could not connect to, if the port identifies it. */
export const unreachedService = (message: Message): string | undefined => SERVICES.get(unreachedPort(message) ?? '')
