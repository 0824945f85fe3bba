import { expect, test } from 'vitest'
import { planOf } from '../experiments/index.ts'
import { blankFilm, Camera, FilmedRun, outlineOf } from './film.ts'

const plan = planOf({
  protocol: 'byzantine-generals',
  nodes: 4,
  seed: 2,
  byzantine: ['3=relays-opposite'],
})

function wholeFilm() {
  const camera = new Camera(plan)
  camera.advance(Number.POSITIVE_INFINITY)
  return camera.film()
}

test('a film has the field names of 0.2.0', () => {
  const film = wholeFilm()
  const keys =
    'endMicros family faults fromMicros glances isOver logs marks messages nodes protocol scenario steps toMicros told traceHash verdicts'
  expect(Object.keys(film).sort()).toEqual(keys.split(' '))
  expect(Object.keys(blankFilm).sort()).toEqual(keys.split(' '))
  expect(film.glances[3]?.[0]).toMatchObject({
    glance: { role: 'lieutenant' },
    lies: 'relays-opposite',
  })
  expect(film.told.at(-1)?.title).toBe('All loyal lieutenants attack.')
  expect(film.messages[0]?.glance.sense).toBe('carries')
  expect(film.steps.find(({ received }) => received === 0)?.because).toHaveLength(1)
  expect(film.family.hearsay?.[1]?.at(-1)).toMatchObject({ path: [0, 3], said: 'retreat' })
})

test('a filmed run gives the same film, and has a survey', () => {
  const run = new FilmedRun(plan)
  let film = run.advance(0, 1_000)
  while (!film) film = run.advance(0, 1_000)
  expect(film).toEqual(wholeFilm())
  expect(run.survey.outcome?.report.verdict).toBe('held')
})

test('an outline has reigns, and continues an earlier outline', () => {
  const film = wholeFilm()
  const outline = outlineOf(film, film.endMicros)
  expect(outline.reigns[0]).toMatchObject({ node: 0, fromMicros: 0 })
  expect(outlineOf(blankFilm, film.endMicros, outline)).toEqual(outline)
})
