import { encode, machine, natural, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { run } from '@quorate/simulator/run/run'
import { describe, expect, test } from 'vitest'
import { check } from '../check.ts'

type Command = { readonly kind: 'open' | 'deposit' | 'balance' }

/** An account on one node, in memory. */
class Account extends machine({
  state: { balance: natural, deposits: natural },
  message: union({}),
  record: union({}),
  command: union({ open: {}, deposit: {}, balance: {} }),
  timers: [],
  parameters: {},
}) {
  amountOf(_deposit: number): number {
    return 1
  }

  #limit(): number {
    return 1
  }

  isOverLimit(): boolean {
    return this.balance > this.#limit()
  }

  propose({ kind }: Command, request: RequestId): void {
    if (kind === 'deposit') {
      this.deposits += 1
      this.balance += this.amountOf(this.deposits)
      this.host.output({ kind: 'custom', name: 'balance', value: this.balance })
    }
    const result = encode(natural, kind === 'balance' ? this.balance : 0)
    this.host.reply(request, { kind: 'done', result })
  }

  start(): void {}
  receive(): void {}
  timeout(): void {}
  apply(): void {}
}

class LosesThirdDeposit extends Account {
  override amountOf(deposit: number): number {
    return deposit === 3 ? 0 : 1
  }
}

class DepositsTwice extends Account {
  override amountOf(): number {
    return 2
  }
}

const step = (balance: number, { kind }: Command): [number, number] =>
  kind === 'deposit' ? [balance + 1, 0] : [balance, kind === 'balance' ? balance : 0]

/** Each client sends these commands, and then asks for the balance. */
function account(name: string, kinds: readonly Command['kind'][], members: object) {
  return defineProtocol({
    name,
    family: 'crash',
    shape: 'none',
    node: Account,
    result: natural,
    resilience: { bound: 'f = 0', maximumFaulty: () => 0 },
    commands: ({ sequence }) => ({ kind: kinds[sequence - 1] ?? 'balance' }),
    ...members,
  })
}

async function explanationOf(protocol: ReturnType<typeof account>, shrink = true) {
  const { explanation } = await run({ protocol, nodes: 1, clients: 1, for: '2s' }, { shrink })
  if (!explanation) throw new Error('the run has no explanation')
  return explanation
}

const threeDeposits = ['deposit', 'deposit', 'deposit'] as const

describe('the operations of an explanation', () => {
  test('add up to the result that the model gives in the whole run', async () => {
    const members = { node: DepositsTwice, model: { initial: 0, step } }
    const { summary, operations } = await explanationOf(
      account('twice', threeDeposits, members),
      false,
    )
    expect(summary).toContain(
      'got 6, which no order of these 4 operations explains (the model gives 3)',
    )
    expect(operations.map(({ request }) => request)).toEqual([...threeDeposits, 'balance'])
  })

  test('keep their replies when the run is shrunk', async () => {
    const members = { node: LosesThirdDeposit, model: { initial: 0, step } }
    const { operations, hasLateMessages } = await explanationOf(
      account('loses', threeDeposits, members),
    )
    expect(operations.map(({ outcome }) => outcome)).toEqual(['ok', 'ok', 'ok', 'ok'])
    expect(hasLateMessages).toBe(false)
  })

  test('include one without which the model throws', async () => {
    const model = {
      initial: null,
      step(opened: { balance: number } | null, command: Command) {
        const [balance, result] = step(command.kind === 'open' ? 0 : opened!.balance, command)
        return [{ balance }, result]
      },
    }
    const protocol = account('opened', ['open', 'deposit'], { node: DepositsTwice, model })
    const { operations } = await explanationOf(protocol, false)
    expect(operations.map(({ request }) => request)).toEqual(['open', 'deposit', 'balance'])
  })
})

test('an invariant may use private members, and its sentence names the node', async () => {
  const broken = (nodes: ReadonlyMap<number, Account>) =>
    nodes.get(0)?.isOverLimit() ? { nodes: [0], message: 'it is over the limit' } : undefined
  const invariants = [{ property: 'within the limit', broken }]
  const { summary, states, command, remarks } = await explanationOf(
    account('limited', threeDeposits, { invariants }),
  )
  expect(summary).toContain('on node 0, it is over the limit')
  expect(states).toEqual(['node 0: balance 2'])
  // No command can name a protocol that is an object.
  expect([command, remarks]).toEqual([undefined, []])
})

test('a monitor’s events include those without which the last would fail for another reason', async () => {
  const monitor = {
    property: 'no balance is skipped',
    initial: { last: 0 },
    output(state: { last: number }, { output }: { output: { value: number } }) {
      if (output.value !== state.last + 1) return 'a balance was skipped'
      state.last = output.value
      return undefined
    },
  }
  const members = { node: LosesThirdDeposit, monitors: [monitor] }
  const { events } = await explanationOf(account('skips', threeDeposits, members), false)
  expect(events.map(({ text }) => text.at(-1))).toEqual(['1', '2', '2'])
})

test('the faults include a crash in the opening of a world', async () => {
  const { explanation } = await check('raft+commit-earlier-term', { world: 1, threads: 1 })
  expect(explanation?.faults).toContainEqual({
    step: 0,
    text: expect.stringContaining('node 0 crashes'),
  })
})
