import { describe, expect, test } from 'vitest'
import { stubForms } from '../testing/stub-server.protocol.ts'
import { serverOf, setModeOfAll, stubServerSimulator } from '../testing/stub-server-simulator.ts'
import { type PaymentSettings, PaymentWorkload } from './payments.ts'

const settings: PaymentSettings = {
  clients: 4,
  maximumAmount: 50,
  fee: 7,
  thinkMicros: 10_000,
  timeoutMicros: 30_000,
}

function start(changes: Partial<PaymentSettings> = {}, nodes = 3) {
  const all = { ...settings, ...changes }
  const workload = new PaymentWorkload(all, stubForms.pay)
  return { workload, simulator: stubServerSimulator(workload, all.clients, { nodes }) }
}

describe('payment clients', () => {
  test('send one payment at a time through a random node, to another node, within the maximum amount', () => {
    const { workload, simulator } = start()
    const latencies: number[] = []
    workload.onLatency = (micros) => latencies.push(micros)
    simulator.advance(3_000_000)
    const payments = workload.finalPayments
    // A payment and the think time after it take 12 ms.
    expect(payments.length).toBeGreaterThan(4 * 240)
    expect(new Set(latencies)).toEqual(new Set([2_000]))
    expect(new Set(payments.map(({ from }) => from))).toEqual(new Set([0, 1, 2]))
    expect(payments.every(({ from, to }) => from !== to && to >= 0 && to < 3)).toBe(true)
    const amounts = payments.map(({ amount }) => amount)
    expect([Math.min(...amounts), Math.max(...amounts)]).toEqual([1, 50])
    const asked = serverOf(simulator, 0).asked.map(({ command }) => command)
    for (const command of asked) expect(command).toMatchObject({ kind: 'pay', fee: 7 })
    for (let client = 0; client < 4; client++) {
      const sequences = payments
        .filter(({ request }) => request.client === client)
        .map(({ request }) => request.sequence)
      expect(sequences).toEqual(sequences.map((_, i) => i + 1))
    }
  })

  test('retry at the same node with the same request id until they get a reply', () => {
    const { workload, simulator } = start({ clients: 1 })
    setModeOfAll(simulator, 'drop')
    simulator.advance(200_000)
    expect(workload.finalPayments).toEqual([])
    const asked = simulator.hosts.map(({ self }) => serverOf(simulator, self).asked)
    const [requests, ...others] = asked.filter((requests) => requests.length > 0)
    expect(others).toEqual([])
    expect(requests?.length).toBeGreaterThan(5)
    expect(new Set(requests?.map(({ sequence }) => sequence))).toEqual(new Set([1]))
    const [first, second] = requests ?? []
    expect(second?.atMicros).toBe((first?.atMicros as number) + settings.timeoutMicros)
    expect(second?.command).toEqual(first?.command)
  })

  test('continue with the next payment after a rejection', () => {
    const { workload, simulator } = start({ clients: 1 })
    setModeOfAll(simulator, 'refuse')
    simulator.advance(100_000)
    setModeOfAll(simulator, 'serve')
    simulator.advance(200_000)
    expect(workload.finalPayments[0]?.request.sequence).toBeGreaterThan(3)
  })

  test('pay themselves if there is no other node', () => {
    const { workload, simulator } = start({}, 1)
    simulator.advance(100_000)
    expect(workload.finalPayments.length).toBeGreaterThan(10)
    for (const { from, to } of workload.finalPayments) expect([from, to]).toEqual([0, 0])
  })
})
