const periodMs = 60_000
const maxWarningsPerPeriod = 10
const maxRememberedWarnings = 1_000
const maxWarningCharacters = 1_000

interface Source {
  periodStartMs: number
  warnings: number
  readonly logged: Set<string>
}

/** Keeps a peer or a client from flooding the log: a warning is logged once, and each source has a rate limit. */
export class WarningLimit {
  readonly #sources = new Map<string, Source>()

  /** The line to log, or undefined if the warning is dropped. */
  lineFor(name: string, message: string, nowMs: number): string | undefined {
    const source = this.#sources.get(name) ?? {
      periodStartMs: nowMs,
      warnings: 0,
      logged: new Set(),
    }
    this.#sources.set(name, source)
    if (nowMs - source.periodStartMs >= periodMs) {
      source.periodStartMs = nowMs
      source.warnings = 0
    }
    const line = message.slice(0, maxWarningCharacters)
    if (source.warnings >= maxWarningsPerPeriod || source.logged.has(line)) return undefined
    if (source.logged.size >= maxRememberedWarnings) source.logged.clear()
    source.logged.add(line)
    source.warnings += 1
    return source.warnings < maxWarningsPerPeriod
      ? line
      : `${line} (further warnings about ${name} are dropped for up to a minute)`
  }
}
