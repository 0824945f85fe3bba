import type { Random } from '@quorate/primitives/random'
import { expect } from 'vitest'
import type { Game } from '../kit/game.ts'
import { Playthrough } from '../kit/playthrough.ts'

export const seed = Number(process.env.QUORATE_TEST_SEED ?? 1)
const movesPerPlaythrough = 40
/** Longer narration would take a third line on a laptop, and move the buttons. */
const maxNarrationCharacters = 180

/** Calls `check` after each move. */
export function playRandomly<State>(
  game: Game<State>,
  switched: readonly string[],
  random: Random,
  check: (playthrough: Playthrough<State>) => void,
): Playthrough<State> {
  const playthrough = new Playthrough(game)
  playthrough.restart(switched)
  for (let step = 0; step < movesPerPlaythrough; step += 1) {
    const moves = game.moves(playthrough.state)
    // Random moves alone are mostly faults, and would seldom let the protocol get anywhere.
    const helpful = random.next() < 0.5 ? playthrough.nextMove : undefined
    const move = helpful ?? moves[Math.floor(random.next() * moves.length)]
    if (move === undefined) break
    expect(move).toMatch(/^[a-zA-Z0-9-]+$/)
    expect(playthrough.play(move), `${playthrough.address} ${move}`).toBe(true)
    game.verdicts?.(playthrough.state)
    for (const viewer of [undefined, ...(game.viewers?.nodes ?? [])]) {
      const words = game.narration(playthrough.state, viewer).replace(/\*\*|\{\w+:|[{}]/g, '')
      expect(words, playthrough.address).not.toMatch(/^$|undefined|NaN/)
      expect(words.length, words).toBeLessThanOrEqual(maxNarrationCharacters)
    }
    check(playthrough)
  }
  return playthrough
}
