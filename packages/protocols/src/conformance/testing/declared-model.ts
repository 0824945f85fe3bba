import { scenarioVersion } from '@quorate/jobs/settings/settings'
import { Random } from '@quorate/primitives/random'
import type { BrokenAssumption, DefinedProtocol } from '@quorate/protocol-api'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import type { RunReport } from '@quorate/simulator/experiments/report'
import type { Scenario } from '@quorate/simulator/experiments/scenario/scenario'
import type { ProtocolTest } from './protocol-under-test.ts'
import { mustHold } from './trial.ts'

/**
 * Tests of what a protocol's declaration promises. With as many faults as it tolerates every
 * property holds, whatever the Byzantine nodes do. Just outside its model, the declared property is violated.
 */
export function declaredModelTests(
  protocol: DefinedProtocol,
  seeds: readonly number[],
): ProtocolTest[] {
  return [
    ...strategiesOf(protocol).map((strategy) => ({
      name: `holds with as many nodes ${strategy} as it tolerates`,
      run: () => holdsAtItsBound(protocol, strategy, seeds),
    })),
    ...protocol.brokenAssumptions.map((beyond) => ({
      name: `does not hold beyond: ${beyond.name}`,
      run: () => breaksBeyond(protocol, beyond),
    })),
  ]
}

/** Returns the strategies that a Byzantine node may use in a BFT protocol. */
function strategiesOf({ family, attacks }: DefinedProtocol): string[] {
  if (family !== 'byzantine') return []
  const general = ['silent', 'delayed', 'twins', 'corrupting:30%']
  return [...general, ...attacks.filter(({ inChaos }) => inChaos).map(({ name }) => name)]
}

function holdsAtItsBound(
  protocol: DefinedProtocol,
  strategy: string,
  seeds: readonly number[],
): void {
  for (const seed of seeds) {
    const draw = new Random(seed).split('at the bound')
    const swarmSettings = protocol.swarmSettings(draw) as Partial<Scenario>
    const nodes = swarmSettings.nodes ?? protocol.defaultNodes
    const order = Array.from({ length: nodes }, (_, node) => node)
    draw.shuffle(order)
    const faulty = order.slice(0, protocol.resilience.maximumFaulty(nodes))
    mustHold(faulty.length > 0, `seed ${seed} draws ${nodes} nodes, of which none may be Byzantine`)
    const report = runOf({
      ...swarmSettings,
      protocol: protocol.name,
      seed,
      chaos: true,
      byzantine: faulty.map((node) => `${node}=${strategy}`),
    })
    mustHold(report.verdict === 'held', `${report.verdict}: ${report.because}\n${report.replay}`)
  }
}

function breaksBeyond(protocol: DefinedProtocol, beyond: BrokenAssumption): void {
  const settings = beyond.scenario as Partial<Scenario>
  mustHold(settings.expect !== undefined, 'its scenario has no expected verdict')
  const seen = new Set<string>()
  for (let seed = 1; seed <= beyond.seeds; seed++) {
    const report = runOf({ ...settings, version: scenarioVersion, protocol: protocol.name, seed })
    if (report.asExpected) return
    seen.add(`${report.verdict}${report.because === undefined ? '' : `: ${report.because}`}`)
  }
  mustHold(
    false,
    `${beyond.seeds} seeds do not give the expected verdict, but ${[...seen].join('; ')}`,
  )
}

function runOf(scenario: Scenario): RunReport {
  return new Experiment(planOf(scenario)).complete().report(0)
}
