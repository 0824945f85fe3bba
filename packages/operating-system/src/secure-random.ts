import { randomFillSync } from 'node:crypto'

const pool = new Uint32Array(512)
let drawn = pool.length

/** A number in [0, 1) from the operating system's CSPRNG, which no peer can predict. */
export function secureRandom(): number {
  if (drawn === pool.length) {
    randomFillSync(pool)
    drawn = 0
  }
  const value = pool[drawn] as number
  drawn += 1
  return value / 2 ** 32
}
