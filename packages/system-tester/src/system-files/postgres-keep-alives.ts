import { timeSpan } from '@quorate/primitives/quantity'
import type { Role } from '../system/index.ts'

type Config = NonNullable<Role['config']>

/** These end the session of a silent client after 30 s. With PostgreSQL's own, every such run would last two hours. */
export const defaultKeepAlives = {
  tcp_keepalives_idle: 20,
  tcp_keepalives_interval: 1,
  tcp_keepalives_count: 10,
}

/** A parameter with the value 0 leaves the choice to Linux. */
const linuxKeepAlives = {
  tcp_keepalives_idle: 7_200,
  tcp_keepalives_interval: 75,
  tcp_keepalives_count: 9,
}

const msPerUnit: { readonly [unit: string]: number } = {
  us: 0.001,
  ms: 1,
  s: 1_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}

/** @param unitMs the unit of a value that names none, and of the result */
function numberIn(config: Config, name: string, unitMs: number): number | undefined {
  const [, value] = Object.entries(config).findLast(([one]) => one.toLowerCase() === name) ?? []
  const [, digits, unit = ''] = /^\s*([\d.]+)\s*(\w*)/.exec(String(value)) ?? []
  return digits === undefined
    ? undefined
    : Math.round((Number(digits) * (msPerUnit[unit] ?? unitMs)) / unitMs)
}

/** How long after its last sign of life the server gives up on a client. */
function silenceMsOf(config: Config): number {
  const given = (name: keyof typeof defaultKeepAlives) =>
    (numberIn(config, name, 1_000) ?? defaultKeepAlives[name]) || linuxKeepAlives[name]
  const probingSeconds = given('tcp_keepalives_interval') * given('tcp_keepalives_count')
  return (
    numberIn(config, 'tcp_user_timeout', 1) ||
    1_000 * (given('tcp_keepalives_idle') + probingSeconds)
  )
}

/** Linux sends no keepalives while a reply is unacknowledged, so this timeout must end such a session as soon. */
export function userTimeoutMsOf(config: Config): number {
  return Math.min(silenceMsOf(config), 2 ** 31 - 1)
}

/** Words that follow the name of a role. */
export function keepAliveWords(config: Config = {}): string {
  return `drops an unreachable client after ${timeSpan(1_000 * silenceMsOf(config))} (PostgreSQL's default: two hours)`
}
