import { planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { type CompressedWindow, decompress } from './compressed-window.ts'
import type { RunUpdate } from './messages.ts'
import { RecordingJob } from './recording-job.ts'

async function updatesOf(maxBytes: number, clients = 2) {
  const updates: RunUpdate[] = []
  const plan = planOf({ protocol: 'raft', network: 'wan', clients, for: '30s' })
  const job = new RecordingJob(
    plan,
    maxBytes,
    (one) => one.kind !== 'progress' && updates.push(one),
  )
  job.wantedMicros = 0
  while (job.hasWork) await job.slice()
  const batches = updates.filter((one) => one.kind === 'compressed')
  return {
    updates,
    outline: batches.at(-1)?.outline,
    windows: batches.flatMap((one) => one.windows),
  }
}

test('the window comes first, then the verdict, then all windows without a gap', async () => {
  const { updates, windows, outline } = await updatesOf(1e9)
  expect(updates.map(({ kind }) => kind)).toEqual(['window', 'outcome', 'compressed'])
  expect(updates[0]).toEqual({
    kind: 'window',
    recording: await decompress(windows[0] as CompressedWindow),
  })
  expect([0, ...windows.map((one) => one.toMicros)]).toEqual([
    ...windows.map((one) => one.fromMicros),
    30e6,
  ])
  expect(outline?.leaders).toMatchObject([{ toMicros: 30e6 }])
})

test('compression stops at the memory limit', async () => {
  const { windows } = await updatesOf(200_000)
  expect(windows.at(-1)?.isOver).toBe(false)
  expect(windows.reduce((sum, { bytes }) => sum + bytes.byteLength, 0)).toBeLessThan(200_000)
})

test('a long run has short windows, which together cover every step once', async () => {
  const { windows } = await updatesOf(1e9, 12)
  const recordings = await Promise.all(windows.map(decompress))
  const events = recordings.flatMap(({ steps }) => steps.map(({ event }) => event))
  expect(recordings[1]?.steps).toHaveLength(250)
  expect(events).toEqual([...events.keys()])
})
