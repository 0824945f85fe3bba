import { bytes, type Infer, machine, option, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol, type ProtocolDeclaration } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { SimulationBatch } from './simulation-batch.ts'

const Message = union({ ask: { value: bytes }, chosen: { value: bytes }, suspect: {} })
const Command = union({ propose: { value: bytes } })

/** Node 0 chooses the first value that it hears of. The others ask it until they know. */
class FixedLeader extends machine({
  state: { wanted: option(bytes), chosen: option(bytes) },
  message: Message,
  record: union({}),
  command: Command,
  timers: ['retry'],
  parameters: {},
}) {
  start(): void {
    this.host.setTimer('retry', 500_000)
  }

  apply(): void {}

  timeout(): void {
    if (!this.chosen && this.wanted) this.host.send(0, { kind: 'ask', value: this.wanted })
    this.start()
  }

  propose({ value }: Infer<typeof Command>, request: RequestId): void {
    this.wanted = value
    if (this.chosen) this.host.reply(request, { kind: 'done', result: this.chosen })
    else this.host.send(0, { kind: 'ask', value })
  }

  receive(_from: number, message: Infer<typeof Message>): void {
    if (message.kind === 'suspect') return
    if (!this.chosen) this.host.output({ kind: 'decided', value: message.value })
    this.chosen ??= message.value
    if (message.kind === 'ask') this.broadcast({ kind: 'chosen', value: this.chosen })
  }
}

/** The others notice that the leader is gone, but nobody takes over. */
class BrokenViewChange extends FixedLeader {
  override timeout(): void {
    if (!this.chosen && this.host.now() > 5_000_000) this.broadcast({ kind: 'suspect' })
    super.timeout()
  }
}

function simulated(name: string, members: Partial<ProtocolDeclaration<FixedLeader>>) {
  const declared = { family: 'crash', shape: 'decision', crashes: 'stop' } as const
  defineProtocol<FixedLeader>({ name, ...declared, node: FixedLeader, ...members })
  const task = { protocol: name, parameters: {}, seed: 1, first: 0, work: 60_000 }
  const batch = new SimulationBatch(task)
  while (!batch.advance());
  return batch.result()
}

test('no progress is demanded while a fixed leader is down', () => {
  const { failure, neededNodes } = simulated('simulated-fixed-leader', {})
  expect(failure).toBeUndefined()
  expect(neededNodes).toContainEqual([0])
})

test('progress is demanded of nodes that try to take over', () => {
  const { failure } = simulated('simulated-view-change', { node: BrokenViewChange })
  expect(failure?.property.name).toBe('termination')
})
