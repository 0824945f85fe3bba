import { existsSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { type Figure, figureNamed } from '../figure.ts'
import type { Game } from '../kit/game.ts'
import { chapterNames, chapterText } from '../testing/chapter-texts.ts'
import { testGame } from '../testing/game-tests.ts'

describe.for(chapterNames)('the chapter %s', async (chapter) => {
  const text = chapterText(chapter)
  const extension = existsSync(new URL(`${chapter}.ts`, import.meta.url)) ? 'ts' : 'tsx'
  const exported = await import(/* @vite-ignore */ `./${chapter}.${extension}`)
  const names = [...text.matchAll(/^```figure (.+)$/gm)].map(([, name = '']) => name)
  const figures = names.map((name) => figureNamed(exported, name))

  for (const [index, figure] of figures.entries())
    if (figure && 'game' in figure) testGame(names[index] as string, figure.game as Game<unknown>)

  test('has a figure for each fence, whose narration is short and in order', () => {
    expect(figures).not.toEqual([])
    expect(figures).not.toContain(undefined)
    const scenes = (figures as Figure[]).flatMap((figure) =>
      'scenes' in figure ? figure.scenes : [],
    )
    for (const { scenario, fromSeconds = 0, toSeconds, narration } of scenes) {
      const times = [fromSeconds, ...narration.map(([seconds]) => seconds), toSeconds]
      expect(times, scenario).toEqual(times.toSorted((one, other) => one - other))
      expect(narration.filter(([, line]) => line.length > 130)).toEqual([])
    }
  })

  test('asks for a prediction', () => {
    expect(text).toMatch(/^\*\*Make a prediction\.\*\* /m)
  })
})
