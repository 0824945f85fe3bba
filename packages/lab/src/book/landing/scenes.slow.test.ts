import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { figureNamed } from '../figure.ts'
import type { Game } from '../kit/game.ts'
import { testGame } from '../testing/game-tests.ts'
import { played } from '../testing/played.ts'
import { sceneRaft } from './scene-raft.tsx'

const text = readFileSync(new URL('../../../../../docs/introduction.md', import.meta.url), 'utf8')
const names = [...text.matchAll(/^```figure (.+)$/gm)].map(([, name = '']) => name)

// The last figure is the sandbox, which has tests of its own.
describe.for(names.slice(0, -1))('%s', async (name) => {
  const figure = figureNamed(await import(/* @vite-ignore */ `./${name}.tsx`), name)
  testGame(name, (figure as unknown as { game: Game<unknown> }).game)
})

test('with its rule on, Raft refuses the server that lacks Ann’s payment, and then Ben’s payment', () => {
  expect(played(sceneRaft, 'crash0 elect1 send12').narration).toContain('refuses its vote')
  const { narration } = played(sceneRaft, 'crash0 elect1 send12 elect2 send21 write2 send21')
  expect(narration).toContain('it is **refused**')
})
