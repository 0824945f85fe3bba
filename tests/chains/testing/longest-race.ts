// A secret time warp against `rules/longest.ts`, which shares no code with Quorate. Times are in block intervals.
// The attacker dates its blocks as early as is valid, except the last of each period, which has the true time.

const hashShare = 0.1

/** For each of 100 races, the honest blocks that the attacker has undone, or undefined if it has lost. */
export function longestChainRaces(period: number): (number | undefined)[] {
  let state = 1
  const wait = (mean: number) => {
    state = (state * 48_271) % 2_147_483_647
    return -mean * Math.log(state / 2_147_483_647)
  }
  return Array.from({ length: 100 }, () => {
    let [now, difficulty] = [0, 1]
    for (let height = 1; now < 100 * period; height += 1) {
      now += wait(difficulty / hashShare)
      if (height % period === 0) difficulty /= Math.min(4, (now - height / 600) / period)
      if (height > 1.05 * now + 100) return (1 - hashShare) * now
    }
    return undefined
  })
}
