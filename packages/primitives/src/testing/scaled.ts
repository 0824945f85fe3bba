const scale = Number(process.env.QUORATE_TEST_SCALE ?? 1)

/** The number of seeds or random cases that a test tries. `npm run campaign -- --tests` multiplies it. */
export function scaled(count: number): number {
  return count * scale
}
