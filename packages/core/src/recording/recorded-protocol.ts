import type { Protocol } from '../model/index.ts'
import type { RecordedProtocol } from './recording.ts'

/** @param bug the name of the planted bug that the nodes run, if any */
export function recordedProtocol(
  { name, title, family, shape, attacks }: Protocol,
  bug: string | undefined,
): RecordedProtocol {
  const names = attacks.map((attack) => attack.name)
  return { name, title, family, shape, ...(bug === undefined ? {} : { bug }), attacks: names }
}
