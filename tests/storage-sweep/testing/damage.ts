import type { CrashState, SavedDirectory } from './crash-states.ts'
import { kindOf } from './saved-files.ts'

export type Random = () => number

export function below(limit: number, random: Random): number {
  return Math.floor(random() * limit)
}

export function pick<Item>(items: readonly Item[], random: Random): Item | undefined {
  return items[below(items.length, random)]
}

/** The directories from which a wrong file can come. */
export interface Sources {
  readonly older: readonly SavedDirectory[]
  readonly peers: readonly SavedDirectory[]
  readonly foreign: readonly SavedDirectory[]
}

interface Harm {
  readonly name: string
  readonly bytes: Buffer
  readonly sources: Sources
  readonly random: Random
}

const sectorBytes = 512

/** What each kind of damage makes of a file. No bytes stand for no file. */
const harms = {
  flipped: ({ bytes, random }: Harm) => {
    const copy = Buffer.from(bytes)
    const offset = offsetIn(bytes, random)
    copy[offset] = (bytes[offset] ?? 0) ^ (1 << below(8, random))
    return copy
  },
  zeroed: ({ bytes, random }: Harm) => {
    const offset = offsetIn(bytes, random)
    const start = offset - (offset % sectorBytes)
    return Buffer.from(bytes).fill(0, start, Math.min(bytes.length, start + sectorBytes))
  },
  truncated: ({ bytes, random }: Harm) => bytes.subarray(0, offsetIn(bytes, random)),
  deleted: () => undefined,
  older: (harm: Harm) => copyFrom(harm.sources.older, harm),
  "a peer's": (harm: Harm) => copyFrom(harm.sources.peers, harm),
  "another cluster's": (harm: Harm) => copyFrom(harm.sources.foreign, harm),
}

export type DamageKind = keyof typeof harms
export const damageKinds = Object.keys(harms) as DamageKind[]

export interface Damage {
  readonly member: number
  readonly name: string
  readonly kind: DamageKind
}

/** Headers are a small part of a file, and segments end in zeros. So the two ends of the content are favoured. */
function offsetIn(bytes: Buffer, random: Random): number {
  const length = bytes.findLastIndex((byte) => byte !== 0) + 1
  const near = below(Math.min(length, 100), random)
  return (
    pick(
      [near, Math.max(0, length - 1 - near), below(length, random), below(length, random)],
      random,
    ) ?? 0
  )
}

/** Another file of the same kind, under this file's name. A file that has the same name is the more likely mistake. */
function copyFrom(directories: readonly SavedDirectory[], { name, bytes, random }: Harm): Buffer {
  const all = directories.flatMap(({ files }) => [...files])
  const others = all.filter(
    ([other, content]) => kindOf(other) === kindOf(name) && !content.equals(bytes),
  )
  const namesakes = others.filter(([other]) => other === name)
  return pick(namesakes.length > 0 && random() < 0.5 ? namesakes : others, random)?.[1] ?? bytes
}

/**
 * Whether the log has not been written since this snapshot appeared. Then no record refers to the snapshot yet, and a
 * directory without it is just an earlier crash state. It may lack writes, if the snapshot came from the leader.
 */
function isUnrecordedSnapshot(
  name: string,
  { files }: SavedDirectory,
  { older }: Sources,
): boolean {
  const before = older.findLast((directory) => !directory.files.has(name))
  if (kindOf(name) !== 'snapshot-N' || before === undefined) return false
  return [...files].every(
    ([other, bytes]) => kindOf(other) !== 'log-N' || before.files.get(other)?.equals(bytes),
  )
}

/** The state with one more damaged file; undefined if the damage would change nothing, or give an earlier state. */
export function withDamage(
  state: CrashState,
  { member, name, kind }: Damage,
  sources: Sources,
  random: Random,
): CrashState | undefined {
  const directory = state.directories[member] as SavedDirectory
  const bytes = directory.files.get(name)
  const harmed = bytes && harms[kind]({ name, bytes, sources, random })
  if (bytes === undefined || harmed?.equals(bytes)) return undefined
  if (harmed === undefined && isUnrecordedSnapshot(name, directory, sources)) return undefined
  const files = new Map(directory.files)
  if (harmed === undefined) files.delete(name)
  else files.set(name, harmed)
  // A damaged head may count fewer records than the intact one did.
  const lastProvenWrite = name === 'log' ? 0 : directory.lastProvenWrite
  return { ...state, directories: state.directories.with(member, { files, lastProvenWrite }) }
}
