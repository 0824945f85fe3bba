import type { Protocol } from '../model/index.ts'
import type { FilmedProtocol } from './film.ts'

/** @param bug the name of the planted bug that the nodes run, if any */
export function filmedProtocol(
  { name, title, family, shape, attacks }: Protocol,
  bug: string | undefined,
): FilmedProtocol {
  const names = attacks.map((attack) => attack.name)
  return { name, title, family, shape, ...(bug === undefined ? {} : { bug }), attacks: names }
}
