/** The mistakes of each server. They were chosen before any run of Quorate, so do not alter or replace them. */
export const catalog = {
  ledger: ['torn-line', 'no-fsync', 'check-then-act', 'new-key-per-retry', 'keys-not-recovered'],
  feed: ['partial-line', 'no-error-listener', 'reconnect-on-end', 'no-heartbeat', 'backlog-race'],
  jobs: ['overwrite', 'concurrent-saves', 'lease-not-checked', 'timers-not-restored', 'split-utf8'],
} as const

export type Server = keyof typeof catalog
export type MistakeOf<Name extends Server> = (typeof catalog)[Name][number]
export type Mistake = MistakeOf<Server>

/** The variable `MISTAKE` switches one mistake on. Without the variable, the servers and clients are correct. */
export function hasMistake(name: Mistake): boolean {
  return process.env.MISTAKE === name
}
