import type { Role } from '@quorate/core/system'

/** Redis takes a snapshot once this much time has passed since the last, if there have been this many changes. */
export interface SavePoint {
  readonly seconds: number
  readonly changes: number
}

/** What a Redis keeps, according to its directives. */
export interface Persistence {
  /** What a restart loads. With an append-only file, Redis ignores its snapshot. */
  readonly mode: 'snapshots' | 'append-only file' | 'off'
  /** Those that the directive `save` gives. The default ones lie beyond the end of a run. */
  readonly savePoints: readonly SavePoint[]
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

/** @returns undefined unless the value consists of pairs of seconds and changes */
export function savePointsIn(save: string): SavePoint[] | undefined {
  if (turnsSnapshotsOff(save)) return []
  if (!/^([1-9]\d*\s+\d+(\s+|$))+$/.test(save.trim())) return undefined
  return Array.from(save.matchAll(/(\d+)\s+(\d+)/g), ([, seconds, changes]) => ({
    seconds: Number(seconds),
    changes: Number(changes),
  }))
}

export function persistenceOf(config: Role['config']): Persistence {
  const save = directiveIn(config, 'save')
  const hasLog = directiveIn(config, 'appendonly')?.toLowerCase() === 'yes'
  const hasSnapshots = save === undefined || !turnsSnapshotsOff(save)
  return {
    mode: hasLog ? 'append-only file' : hasSnapshots ? 'snapshots' : 'off',
    savePoints: savePointsIn(save ?? '') ?? [],
    snapshotFile: directiveIn(config, 'dbfilename') ?? 'dump.rdb',
  }
}

/** What a Redis has after a restart, in words that follow its name. */
export function persistenceWords(config: Role['config']): string {
  const { mode } = persistenceOf(config)
  if (mode === 'off') return 'has persistence turned off, so it restarts empty'
  if (mode === 'snapshots')
    return "takes snapshots, so after a kill it restarts with old data, or empty. If yours keeps more, say so in the role's config"
  const policy = directiveIn(config, 'appendfsync')?.toLowerCase() ?? 'everysec'
  const loss =
    policy === 'always' ? 'no acknowledged write is lost' : 'a power loss may cut it short'
  return `has an append-only file with appendfsync ${policy}, so ${loss}`
}
