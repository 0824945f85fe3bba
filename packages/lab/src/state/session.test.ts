import { emptyRecording, type Outcome, type Recording } from '@quorate/lab-recorder'
import { afterEach, expect, test, vi } from 'vitest'
import { settingsOf, textOf } from '../setting-texts.ts'
import type { RunUpdate, WindowRequest } from '../worker/messages.ts'
import { Session } from './session.ts'

afterEach(() => {
  vi.unstubAllGlobals()
})

const firstWindow: Recording = { ...emptyRecording, toMicros: 2e6, endMicros: 5e6, isOver: false }
const lastWindow: Recording = { ...emptyRecording, fromMicros: 4e6, toMicros: 5e6, endMicros: 5e6 }

/** A session whose worker answers only when the test says so. */
function simulatingSession() {
  const requests: WindowRequest[] = []
  const workers: FakeWorker[] = []
  class FakeWorker {
    onmessage = vi.fn()
    constructor() {
      workers.push(this)
    }
    postMessage(request: WindowRequest): void {
      requests.push(request)
    }
  }
  vi.stubGlobal('Worker', FakeWorker)
  vi.stubGlobal('cancelAnimationFrame', vi.fn())
  const { run, edits, injector } = new Session({ settings: settingsOf('protocol=raft&for=5s') })
  const answer = (update: RunUpdate) =>
    workers[0]?.onmessage({ data: { ...update, run: requests.at(-1)?.run } })
  return { player: run.player, edits, injector, requests, answer }
}

test('End before the first window reaches the end of the run', () => {
  const { player, requests, answer } = simulatingSession()
  player.goToEnd()
  answer({ kind: 'window', recording: firstWindow })
  expect(requests.at(-1)?.atMicros).toBe(5e6)
  answer({ kind: 'window', recording: lastWindow })
  expect(player.shownMicros.value).toBe(5e6)
})

test('the cursor follows the end of the run until the user moves it', () => {
  const { player, answer } = simulatingSession()
  answer({ kind: 'window', recording: firstWindow })
  player.goToEnd()
  answer({ kind: 'outcome', outcome: { endMicros: 6e6, verdicts: [] } as unknown as Outcome })
  expect(player.cursorMicros.value).toBe(6e6)
  player.goTo(4.5e6)
  answer({ kind: 'window', recording: lastWindow })
  expect(player.cursorMicros.value).toBe(4.5e6)
})

test('no action is offered until the views have reached the cursor', () => {
  const { player, injector, answer } = simulatingSession()
  answer({ kind: 'window', recording: firstWindow })
  player.goTo(4.5e6)
  expect(injector.offers('crash')).toBe(false)
  answer({ kind: 'window', recording: lastWindow })
  expect(injector.offers('crash')).toBe(true)
})

test('an action happens at the time that the views show', () => {
  const { player, edits, injector, answer } = simulatingSession()
  answer({ kind: 'window', recording: firstWindow })
  player.goTo(1e6)
  expect(player.shownMicros.value).toBe(1e6)
  player.goToEnd()
  injector.crash(2)
  expect(textOf(edits.settings.value, 'intervene')).toBe('crash:2@1.000001s')
})
