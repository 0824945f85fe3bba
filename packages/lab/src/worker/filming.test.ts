import { planOf } from '@quorate/core/experiments'
import { expect, test } from 'vitest'
import { type PackedFilm, unpacked } from '../packed-film.ts'
import { Filming } from './filming.ts'
import type { FilmNews } from './messages.ts'

async function newsOf(maxBytes: number, clients = 2) {
  const news: FilmNews[] = []
  const plan = planOf({ protocol: 'raft', network: 'wan', clients, for: '30s' })
  const filming = new Filming(plan, maxBytes, (one) => one.kind !== 'progress' && news.push(one))
  filming.wantedMicros = 0
  while (filming.hasWork) await filming.slice()
  const batches = news.filter((one) => one.kind === 'packed')
  return { news, outline: batches.at(-1)?.outline, windows: batches.flatMap((one) => one.windows) }
}

test('the window comes first, then the verdict, then all windows without a gap', async () => {
  const { news, windows, outline } = await newsOf(1e9)
  expect(news.map(({ kind }) => kind)).toEqual(['window', 'outcome', 'packed'])
  expect(news[0]).toEqual({ kind: 'window', film: await unpacked(windows[0] as PackedFilm) })
  expect([0, ...windows.map((one) => one.toMicros)]).toEqual([
    ...windows.map((one) => one.fromMicros),
    30e6,
  ])
  expect(outline?.reigns).toMatchObject([{ toMicros: 30e6 }])
})

test('packing stops at its limit of memory', async () => {
  const { windows } = await newsOf(200_000)
  expect(windows.at(-1)?.isOver).toBe(false)
  expect(windows.reduce((sum, { bytes }) => sum + bytes.byteLength, 0)).toBeLessThan(200_000)
})

test('a long run has short windows, which together have every step once', async () => {
  const { windows } = await newsOf(1e9, 12)
  const films = await Promise.all(windows.map(unpacked))
  const events = films.flatMap(({ steps }) => steps.map(({ event }) => event))
  expect(films[1]?.steps).toHaveLength(250)
  expect(events).toEqual([...events.keys()])
})
