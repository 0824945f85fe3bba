/** The effort of a reproduction: seconds for a first look, or minutes for reliable results. */
export type Effort = 'quick' | 'full'

/** One published value, compared with ours. */
export interface Row {
  /** The measured quantity: `q = 0.1, 6 confirmations`. */
  readonly name: string
  /** The published value, or the value of the published formula. */
  readonly theirs: number
  readonly ours: number
  /** The standard error of ours, if it was measured in random runs. */
  readonly standardError?: number
  /** How close the two values must be to agree: `3 standard errors`. It was fixed before our value was known. */
  readonly tolerance: string
  readonly agrees: boolean
  /** The sample size in runs, attempts or blocks; 1 for a computed value. */
  readonly runs: number
  /** How we got ours: what was run, and with which seeds. */
  readonly how: string
  /** The points that ours was computed from, for the plot, if there is more than one. */
  readonly points?: readonly (readonly [x: number, y: number])[]
  /** Why the two differ, if they do and the reason is known. */
  readonly finding?: string
}

/** A curve to draw. */
interface Series {
  readonly name: string
  readonly points: readonly (readonly [x: number, y: number])[]
  /** `curve` for a formula, `points` for measurements. By default, measurements joined by a line. */
  readonly style?: 'curve' | 'points'
}

/** One axis of a plot. */
interface Axis {
  /** With its unit: `downtime, ms`. */
  readonly label: string
  readonly scale: 'linear' | 'log'
}

/** The plot of one reproduction. */
interface Plot {
  readonly x: Axis
  readonly y: Axis
  /** Builds the measured points and the published curve from the rows of a run. */
  series(rows: readonly Row[]): Series[]
}

/** One published result, and how to reproduce it. */
export interface Reproduction {
  /** The name on the command line: `double-spend`. */
  readonly name: string
  /** The title, for use as a heading. */
  readonly title: string
  /** The paper, and the section or figure. */
  readonly source: string
  /**
   * Runs the measurement. The same effort gives the same rows on every machine.
   * @param progress called periodically with the work done and the total
   */
  run(effort: Effort, progress?: (done: number, total: number) => void): Row[]
  readonly plot?: Plot
}

/** The maximum difference between a measured and a published value, in standard errors. */
const maxStandardErrors = 3

/** A row for a measured value. It agrees if it is within three standard errors. */
export function measuredRow(row: {
  readonly name: string
  readonly theirs: number
  readonly ours: number
  readonly standardError: number
  readonly runs: number
  readonly how: string
}): Row {
  const agrees = Math.abs(row.ours - row.theirs) <= maxStandardErrors * row.standardError
  return { ...row, tolerance: `${maxStandardErrors} standard errors`, agrees }
}

/** A row for a computed value. It agrees if it matches the published one to this many decimal places. */
export function computedRow(row: {
  readonly name: string
  readonly theirs: number
  readonly ours: number
  readonly decimals: number
  readonly how: string
}): Row {
  const { name, theirs, ours, decimals, how } = row
  let unit = 1
  for (let i = 0; i < decimals; i += 1) unit /= 10
  // Half a unit of the last place, and a little more for rounding errors.
  const agrees = Math.abs(ours - theirs) <= unit * 0.5001
  const tolerance =
    decimals === 0 ? 'exactly' : `${decimals} decimal ${decimals === 1 ? 'place' : 'places'}`
  return { name, theirs, ours, tolerance, agrees, runs: 1, how }
}
