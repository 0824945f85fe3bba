import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { FirstCome } from '@quorate/protocols/define-protocol/testing/first-come'
import { floodSet } from '@quorate/protocols/define-protocol/testing/flood-set'
import { expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { decodeTraceFile, encodeTraceFile } from './trace-file.ts'
import { upgradeTrace } from './upgrade-trace.ts'

const { name: protocol } = defineProtocol({
  name: 'reliable',
  family: 'crash',
  shape: 'decision',
  node: FirstCome,
  channels: 'reliable',
})
const scenario = { protocol, chaos: true, seed: 2, for: '10s' }
const traceOf = (one: Scenario) =>
  new Experiment(planOf(one), { recordTrace: true }).complete().world.trace
/** The hash of this scenario's run when chaos still duplicated messages on reliable channels. */
const earlierHash = '3b71fe990031225d'

test('an earlier trace of chaos on reliable channels replays', () => {
  expect(traceOf(upgradeTrace(scenario, {})).hash).toBe(earlierHash)
})

test('a new trace replays without duplicates', () => {
  const trace = traceOf(scenario)
  const recorded = decodeTraceFile(encodeTraceFile(scenario, trace, true))
  expect(trace.hash).not.toBe(earlierHash)
  expect(traceOf(recorded.scenario).hash).toBe(trace.hash)
})

test('a synchronous protocol without clocks has exact ones, except in an earlier trace', () => {
  const synchronous = { protocol: floodSet('earlier-clocks') }
  const recorded = decodeTraceFile(encodeTraceFile(synchronous, traceOf(synchronous), true))
  const readings = (one: Scenario) =>
    new Experiment(planOf(one)).world.hosts.map(({ clock }) => clock.localNow(1_000_000))
  expect(new Set(readings(recorded.scenario))).toEqual(new Set([1_000_000]))
  expect(new Set(readings(upgradeTrace(synchronous, {}))).size).toBe(3)
})
