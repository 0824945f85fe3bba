import { FirstPass } from '@quorate/lab-recorder/first-pass'
import { planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { recordRun } from '../families/testing/record-run.ts'
import { scenarioOf, settingsOf } from '../scenario-address.ts'
import { endsBy } from '../ui/recording-at.ts'
import { listedFaults } from './listed-faults.ts'

const quietRaft = 'protocol=raft&nodes=3&workload=none&for=1s'

function listed(address: string) {
  const settings = settingsOf(address)
  const scenario = scenarioOf(settings)
  const pass = new FirstPass(planOf(scenario), 2_000)
  while (!pass.outcome) pass.advance(10_000)
  const { faults, steps } = recordRun(scenario)
  const lines = listedFaults(settings, faults, pass.outcome, undefined)
  return {
    drawn: faults.map(({ text }) => text),
    steps: steps.filter(({ node }) => node === undefined).map(({ title }) => title),
    lines: lines.map(({ text, reason }) => (reason ? `${text}: ${reason}` : text)),
  }
}

test('a fault that has no effect is listed with the reason, and is not drawn', () => {
  const { drawn, lines, steps } = listed(
    `${quietRaft}&fault=crash:leader@1ms&intervene=drop:1>0:requestVote#2@2ms@3ms&intervene=crash:1@4ms&intervene=crash:2@2s`,
  )
  expect(lines).toEqual([
    'crash leader: no node matched its target',
    'drop requestVote from node 1 to node 0: that message was not in flight',
    'crash node 1',
    'crash node 2: the run ended before it',
  ])
  expect(drawn).toEqual(['crash node 1'])
  expect(steps[0]).toBe('crash leader (missed: no node matched its target)')
})

test('a drop-sent that drops nothing is listed with the reason, and is not drawn', () => {
  const { drawn, lines } = listed(`${quietRaft}&fault=drop-sent:1>2@4ms`)
  expect(lines).toEqual([expect.stringMatching(/: no crashed node had such a message in flight$/)])
  expect(drawn).toEqual([])
})

test('a fault that chaos has drawn is listed only if it strikes', () => {
  const { lines, steps } = listed('protocol=raft&chaos&version=2&seed=5&for=2s&workload=none')
  expect(steps.join()).toContain('missed')
  expect(lines.join()).not.toMatch(/nobody|matched/)
})

test('a transaction is listed with its setting, even if the scenario cannot run', () => {
  const spec = 'submit#2 pay 5s at 7@1.5s'
  const outcome = { endMicros: 1e6, missedFaults: [] }
  expect(listedFaults([['request', spec]], [], outcome, undefined)).toEqual([
    {
      spec,
      text: 'submit “pay 5s” (nonce 2) to node 7',
      atMicros: 1_500_000,
      reason: 'the run ended before it',
    },
  ])
})

test('it is too late for a fault at the end of a run, unless the run would wait for it', () => {
  const raft = recordRun(scenarioOf(settingsOf(quietRaft)))
  expect([endsBy(raft, raft.toMicros - 1), endsBy(raft, raft.toMicros)]).toEqual([false, true])
  const paxos = recordRun({ protocol: 'paxos' })
  expect(endsBy(paxos, paxos.toMicros)).toBe(false)
  const { drawn } = listed(`protocol=paxos&intervene=crash:0@${paxos.toMicros + 1}us`)
  expect(drawn).toEqual(['crash node 0'])
})
