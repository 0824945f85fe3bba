// Bitcoin's rules for difficulty, timestamps and the block subsidy. The fork choice and finality are the defaults.
import { type Block, defineChain } from 'quorate'

const period = 2016
const twoHoursMs = 7_200_000

function medianTimeMs(block: Block): number {
  const times = block.latest(11).map(({ timeMs }) => timeMs)
  return times.sort((a, b) => a - b)[times.length >> 1] ?? 0
}

export default defineChain({
  name: 'bitcoin-rules',
  intervalMs: 600_000,
  parameters: {
    bip54: { what: '1 to stop the time warp', unit: 'flag', initial: 0, minimum: 0, maximum: 1 },
  },

  // The 2,016 blocks of a period span only 2,015 intervals. The gap between periods allows a time warp.
  difficulty(parent, { parameters }) {
    if ((parent.height + 1) % period !== 0) return parent.difficulty
    const tookMs = Math.max(1, parent.timeMs - parent.ancestor(period - 1).timeMs)
    const speed = (period * parameters.intervalMs) / tookMs
    return parent.difficulty * Math.min(4, Math.max(1 / 4, speed))
  },

  valid({ height, timeMs, parent }, { nowMs, parameters }) {
    if (timeMs > nowMs + twoHoursMs || timeMs <= medianTimeMs(parent)) return false
    if (!parameters.bip54) return true
    // BIP 54: time must not go back by more than two hours between periods, or at all across a period.
    if (height % period === 0) return timeMs >= parent.timeMs - twoHoursMs
    return (height + 1) % period !== 0 || timeMs >= parent.ancestor(period - 2).timeMs
  },

  reward: ({ maker, height }) => [[maker, 50 / 2 ** Math.floor(height / 210_000)]],
})
