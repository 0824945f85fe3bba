import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import { expect, test } from 'vitest'
import type { Game } from '../kit/game.ts'
import { Playthrough } from '../kit/playthrough.ts'
import { played } from './played.ts'
import { playRandomly, seed } from './random-play.ts'

const playthroughs = scaled(6)

/** Declares the tests that every game must pass. */
export function testGame(name: string, game: Game<unknown>): void {
  const { rules = [], options = [], solution } = game

  if (rules.length === 0)
    test(`${name}: “Show me” reaches the goal`, () => {
      expect(played({ game }, solution?.moves ?? '', solution?.options).isWon).toBe(true)
    })

  test.for(rules)(`${name}: the solution wins without the rule $name, and not with it`, (rule) => {
    const { moves, options: chosen = [] } = rule
    const { isWon, violations } = played({ game }, moves, [rule.name, ...chosen])
    expect([isWon, violations.length > 0]).toEqual([true, true])
    const control = new Playthrough(game)
    control.restart(chosen, moves.split(' '))
    expect(game.isWon(control.state)).toBe(false)
  })

  test(`${name}: random play never throws, and its address replays it`, () => {
    const random = new Random(seed)
    for (let count = 0; count < playthroughs; count += 1) {
      const switched = [...rules, ...options].filter(() => random.next() < 0.4)
      const playthrough = playRandomly(
        game,
        switched.map((one) => one.name),
        random,
        () => {},
      )
      const copy = new Playthrough(game)
      expect(copy.open(playthrough.address), playthrough.address).toBe(true)
      expect(game.narration(copy.state, undefined)).toBe(
        game.narration(playthrough.state, undefined),
      )
    }
  })

  if (rules.length > 0)
    test(`${name}: random play never wins with all rules on`, () => {
      const random = new Random(seed)
      for (let count = 0; count < playthroughs; count += 1)
        playRandomly(game, [], random, ({ state, address }) => {
          expect(game.isWon(state), address).toBe(false)
        })
    })
}
