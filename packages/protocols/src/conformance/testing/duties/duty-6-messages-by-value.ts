import type { DutyTest, HostConfig, HostUnderTest } from '../host-under-test.ts'
import { everythingSeen } from '../probe.declaration.ts'
import {
  defaultHostConfig,
  longMicros,
  mustEqual,
  mustHold,
  shortMicros,
  slowDisk,
  Trial,
} from '../trial.ts'

const modes: readonly HostConfig['passing'][] = ['reference', 'frozen', 'encoded']

async function asItWasSent(host: HostUnderTest): Promise<void> {
  await Trial.run(host, defaultHostConfig, async (trial) => {
    await trial.perform(0, { kind: 'sendEverything', to: 1 })
    await trial.until('it arrives', () => trial.received(1).length > 0)
    mustEqual('what arrived', trial.received(1), [everythingSeen])
  })
}

/** A node may keep references into a message, so the host must not reuse the message's frame. */
async function messagesStayIntact(host: HostUnderTest): Promise<void> {
  await Trial.run(host, defaultHostConfig, async (trial) => {
    const contents = Array.from({ length: 20 }, (_, i) => new Uint8Array(10 + (i % 3)).fill(i))
    for (const content of contents) {
      await trial.perform(0, { kind: 'sendBytes', to: 1, content })
      await trial.perform(2, { kind: 'send', to: 1, note: 'in between' })
      await trial.pass(500)
    }
    await trial.until('all arrive', () => trial.received(1).length === 2 * contents.length)
    await trial.perform(1, { kind: 'look' })
    await trial.until('node 1 looks', () => trial.observations(1, 'looked').length > 0)
    const kept = trial.observations(1, 'looked')[0]?.seen.kept ?? []
    const inOrder = [...kept].sort((left, right) => (left[0] ?? 0) - (right[0] ?? 0))
    mustEqual('what node 1 kept', inOrder, contents)
  })
}

/** Likewise, a node may keep references into records and requests. */
async function recordsStayIntact(host: HostUnderTest): Promise<void> {
  await Trial.run(host, defaultHostConfig, async (trial) => {
    const notes = Array.from({ length: 20 }, (_, i) => `note ${i} ${'x'.repeat(i)}`)
    for (const note of notes) await trial.perform(0, { kind: 'record', note })
    await trial.until('all are durable', () =>
      trial.observations(0, 'durable').some(({ seen }) => seen.position === notes.length),
    )
    await trial.crash(0)
    await trial.restart(0)
    await trial.until('the node restarts', () => trial.observations(0, 'started').length === 2)
    mustEqual('the recovered records', trial.recovered(0), trial.recorded(0))
  })
}

async function sameInEveryMode(host: HostUnderTest): Promise<void> {
  const logs: string[] = []
  for (const passing of modes) {
    await Trial.run(host, { ...defaultHostConfig, passing }, async (trial) => {
      for (let round = 0; round < 20; round += 1) {
        await trial.perform(
          round % 3,
          { kind: 'record', note: `r${round}` },
          { kind: 'sendEverything', to: (round + 1) % 3 },
          { kind: 'sendBytes', to: (round + 2) % 3, content: Uint8Array.of(round) },
          { kind: 'rally', to: (round + 1) % 3, times: 3 },
          { kind: 'look' },
        )
        await trial.pass(400)
      }
      await trial.pass(shortMicros)
      logs.push(JSON.stringify(trial.log))
    })
  }
  mustHold(logs[1] === logs[0], 'a run with frozen messages differs from one by reference')
  mustHold(logs[2] === logs[0], 'a run with encoded messages differs from one by reference')
}

/**
 * If messages pass by reference, a node that mutates one changes it for all nodes. The other modes detect
 * this.
 */
async function changesAreFound(host: HostUnderTest): Promise<void> {
  for (const config of [defaultHostConfig, slowDisk]) {
    for (const passing of ['frozen', 'encoded'] as const) {
      await Trial.run(host, { ...config, passing }, async (trial) => {
        const notes = ['a', 'b']
        // A slow disk holds the message back, and it must not change meanwhile either.
        await trial.perform(
          0,
          { kind: 'record', note: 'x' },
          { kind: 'broadcastList', notes, change: true },
        )
        await trial.pass(longMicros)
        for (const node of [1, 2]) mustEqual('what arrived', trial.received(node), ['a b'])
        if (passing === 'frozen') {
          for (const node of [0, 1, 2]) {
            const allowed = trial.observations(node, 'allowed')
            mustEqual(`what node ${node} could do`, allowed, [])
          }
        }
      })
    }
  }
}

/** Likewise, mutating a record must be detected, because the disk returns it after a crash. */
async function changedRecordsAreFound(host: HostUnderTest): Promise<void> {
  for (const passing of ['frozen', 'encoded'] as const) {
    await Trial.run(host, { ...defaultHostConfig, passing }, async (trial) => {
      await trial.perform(0, { kind: 'recordList', notes: ['a', 'b'] })
      await trial.until('it is durable', () => trial.observations(0, 'durable').length > 0)
      await trial.crash(0)
      await trial.restart(0)
      await trial.until('the node restarts', () => trial.observations(0, 'started').length === 2)
      mustEqual('the recovered records', trial.recovered(0), ['a', 'b'])
      if (passing === 'frozen') mustEqual('what was changed', trial.observations(0, 'allowed'), [])
    })
  }
}

/** A host may pass messages by reference. The run must be the same as if every message were encoded and decoded. */
export const duty6: readonly DutyTest[] = [
  { duty: 6, name: 'delivers a message of every type as it was sent', needs: [], run: asItWasSent },
  { duty: 6, name: 'never reuses the bytes of a message', needs: [], run: messagesStayIntact },
  {
    duty: 6,
    name: 'recovers records unchanged by later writes',
    needs: ['crash'],
    run: recordsStayIntact,
  },
  {
    duty: 6,
    name: 'gives the same run by reference, frozen and encoded',
    needs: ['passing', 'seed'],
    run: sameInEveryMode,
  },
  {
    duty: 6,
    name: 'detects a mutated message in a frozen or encoded run',
    needs: ['passing', 'slow disk'],
    run: changesAreFound,
  },
  {
    duty: 6,
    name: 'detects a mutated record in a frozen or encoded run',
    needs: ['passing', 'crash'],
    run: changedRecordsAreFound,
  },
]
