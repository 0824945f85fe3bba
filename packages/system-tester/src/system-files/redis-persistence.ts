import type { Role } from '../system/index.ts'

/** What a Redis keeps, according to its directives. */
export interface Persistence {
  /** What a restart loads. With an append-only file, Redis ignores its snapshot. */
  readonly mode: 'snapshots' | 'append-only file' | 'off'
  /** Pairs of seconds and changes, if the directive `save` gives any and a restart loads a snapshot. */
  readonly savePoints: readonly string[] | undefined
  readonly snapshotFile: string
}

/** The value of a directive. Redis ignores the case of its name, and the last value wins. */
export function directiveIn(config: Role['config'], name: string): string | undefined {
  const entry = Object.entries(config ?? {}).findLast(([key]) => key.toLowerCase() === name)
  return entry && String(entry[1])
}

export function turnsSnapshotsOff(save: string): boolean {
  return /^\s*(""|'')?\s*$/.test(save)
}

/** Whether a value of the directive `save` is empty, or consists of pairs of seconds and changes. */
export function isValidSave(save: string): boolean {
  return turnsSnapshotsOff(save) || /^([1-9]\d*\s+\d+(\s+|$))+$/.test(save.trim())
}

export function persistenceOf(config: Role['config']): Persistence {
  const save = directiveIn(config, 'save')
  const hasLog = directiveIn(config, 'appendonly')?.toLowerCase() === 'yes'
  const hasSnapshots = save === undefined || !turnsSnapshotsOff(save)
  return {
    mode: hasLog ? 'append-only file' : hasSnapshots ? 'snapshots' : 'off',
    savePoints: (!hasLog && save?.match(/\d+\s+\d+/g)) || undefined,
    snapshotFile: directiveIn(config, 'dbfilename') ?? 'dump.rdb',
  }
}

/** What a Redis has after a restart, in words that follow its name. */
export function persistenceWords(config: Role['config']): string {
  const { mode } = persistenceOf(config)
  const given = directiveIn(config, 'appendfsync')?.toLowerCase()
  const advice = given
    ? "Its appendfsync has no effect without appendonly: 'yes'"
    : "If yours keeps more, say so in the role's config"
  // The directive's value is a list of flags, such as `save now`.
  if (mode === 'off' && /(^|\s)save(\s|$)/i.test(directiveIn(config, 'shutdown-on-sigterm') ?? ''))
    return `takes a snapshot only at a shutdown, so after a kill it restarts with old data, or empty. ${advice}`
  if (mode === 'off') return `has persistence turned off, so it restarts empty. ${advice}`
  if (mode === 'snapshots')
    return `takes snapshots, so after a kill it restarts with old data, or empty. ${advice}`
  const policy = given ?? 'everysec'
  const loss =
    policy === 'always'
      ? 'a kill or a power loss loses no acknowledged write'
      : 'a power loss may cut it short'
  return `has an append-only file with appendfsync ${policy}, so ${loss}`
}
