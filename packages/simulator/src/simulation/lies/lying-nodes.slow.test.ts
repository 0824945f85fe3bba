import { encode, type NodeId, type Type, toHex } from '@quorate/protocol-api'
import { partsOf } from '@quorate/protocol-api/lies/parts'
import { type PbftMessage, Statement } from '@quorate/protocols/pbft/pbft.messages'
import { expect, test } from 'vitest'
import { Experiment } from '../../experiments/experiment.ts'
import { planOf } from '../../experiments/plan/plan-of.ts'
import type { Scenario } from '../../experiments/scenario/scenario.ts'

/** A short run of PBFT with every message that it sends. Node 3 is a backup. */
function runWith(strategy: string, settings: Partial<Scenario> = {}) {
  const scenario = { protocol: 'pbft', for: '200ms', thinkTime: '20ms', ...settings }
  const sent: { from: NodeId; to: NodeId; message: PbftMessage; atMicros: number }[] = []
  const experiment = new Experiment(planOf({ ...scenario, byzantine: [`3=${strategy}`] }), {
    recordCauses: true,
    onTaken: ({ from, to, message, leavesMicros }) =>
      sent.push({ from, to, message: message as PbftMessage, atMicros: leavesMicros }),
  }).complete()
  const type = experiment.plan.node.schema.message as Type<unknown>
  return { sent, type, signatures: experiment.world.signatures, report: experiment.report(0) }
}

const truthful = runWith('corrupting:0%')
const lying = runWith('lying:100%')

test('a lying node with a share of 0% follows its protocol', () => {
  expect(runWith('lying:0%').report.traceHash).toBe(truthful.report.traceHash)
})

test('a lying node signs prepares for other digests than the primary’s, and PBFT tolerates them', () => {
  const falsePrepares = ({ sent, signatures }: typeof lying) => {
    const prepares = sent.flatMap(({ from, message }) =>
      message.kind === 'prepare' ? [{ from, ...message }] : [],
    )
    const nameOf = ({ view, sequence, digest }: (typeof prepares)[number]) =>
      `${view} ${sequence} ${toHex(digest)}`
    const correct = new Set(prepares.filter(({ from }) => from !== 3).map(nameOf))
    return prepares.filter(
      (one) =>
        !correct.has(nameOf(one)) && signatures.verify(3, encode(Statement, one), one.signature),
    )
  }
  expect(falsePrepares(truthful)).toEqual([])
  expect(falsePrepares(lying).length).toBeGreaterThan(5)
  expect(lying.report.verdict).toBe('held')
})

test('a lying node sends no signature of a correct node that a correct node has not sent', () => {
  const { sent, type, signatures } = lying
  const ofCorrectNodes = (messages: typeof sent) =>
    messages
      .flatMap(({ message }) => partsOf(type, message))
      .flatMap(({ value }) => (value instanceof Uint8Array ? [value] : []))
      .filter((bytes) => [0, 1, 2].includes(signatures.signerOf(bytes) ?? -1))
      .map(toHex)
  const genuine = new Set(ofCorrectNodes(sent.filter(({ from }) => from !== 3)))
  const reused = ofCorrectNodes(sent.filter(({ from }) => from === 3))
  expect(reused.length).toBeGreaterThan(0)
  expect(reused.filter((signature) => !genuine.has(signature))).toEqual([])
})

test.each(['frozen', 'encoded'])('the lies are the same with %s messages', (passing) => {
  expect(runWith('lying:100%', { passing }).report.traceHash).toBe(lying.report.traceHash)
})

test('a node that lies from a given time leaves the run before it unchanged', () => {
  const late = runWith('lying:100%@100ms')
  const early = ({ sent }: typeof late) => sent.filter(({ atMicros }) => atMicros < 100_000)
  expect(early(late)).toEqual(early(truthful))
  expect(late.sent).not.toEqual(truthful.sent)
})
