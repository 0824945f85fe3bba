// The mistakes were chosen before any run of Quorate, so do not alter or replace them.

export const ordinaryMistakes = {
  ledger: ['torn-line', 'no-fsync', 'check-then-act', 'new-key-per-retry', 'keys-not-recovered'],
  feed: ['partial-line', 'no-error-listener', 'reconnect-on-end', 'no-heartbeat', 'backlog-race'],
  jobs: ['overwrite', 'concurrent-saves', 'lease-not-checked', 'timers-not-restored', 'split-utf8'],
} as const

export const restartMistakes = {
  events: ['flush-before-drain', 'flush-skipped'],
  invoices: ['early-release'],
  orders: ['script-not-reloaded', 'new-consumer-name', 'stale-lock-file'],
  flags: ['no-reload', 'version-rollback'],
} as const

/** The mistakes of each server. */
export const catalog = { ...ordinaryMistakes, ...restartMistakes }

export type Server = keyof typeof catalog
export type MistakeOf<Name extends Server> = (typeof catalog)[Name][number]
export type Mistake = MistakeOf<Server>

/** The variable `MISTAKE` switches one mistake on. Without the variable, the servers and clients are correct. */
export function hasMistake(name: Mistake): boolean {
  return process.env.MISTAKE === name
}
