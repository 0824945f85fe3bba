// What scenarios meant up to Quorate 0.8, stated as today's settings.

import { scenarioVersion } from '@quorate/jobs/settings/settings'
import type { Attack } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { hasExactClocksByDefault } from '@quorate/protocol-api/system-model/default-clocks'
import { isBuiltOn, variantNamed } from '@quorate/protocols/catalogue'
import { completePlan } from '../plan/complete-plan.ts'
import { byzantineOf } from '../plan/derived-settings.ts'
import type { Plan } from '../plan/plan.ts'
import { drawByzantine } from './drawn-byzantine.ts'
import { type Scenario, scenarioFrom, within } from './scenario.ts'
import { submitCommandParts } from './submit-command.ts'

/** Up to 0.8, lower seeds drew no lying nodes, triggers or extremes, and neither of these attacks on PBFT. */
export const firstFullSeed = 12
const laterPbftAttacks = ['sends-malformed-proofs', 'sends-malformed-new-views']

/**
 * Validates the content of a scenario file. It has the version 1 unless it states another.
 * @throws ScenarioError that names the field and says how to fix it
 */
export function scenarioOfFile(data: unknown): Scenario {
  return { version: 1, ...scenarioFrom(data) }
}

/**
 * Turns a scenario of version 1, or a program's scenario without a version, into one of the current version. A scenario
 * that expects a violation keeps its meaning, because a shrinker may have written it.
 * @throws ScenarioError if such a scenario is invalid
 */
export function upgradeScenario({ version, ...stored }: Scenario): Scenario {
  const scenario: Scenario = { version: scenarioVersion, ...stored }
  if (version === scenarioVersion) return scenario
  if (scenario.expect?.verdict !== 'violated') return withDiskRenamed(scenario)
  return within('', () =>
    asEarlierRun(version === 1 ? withSettingsOfShrunkFile(scenario) : scenario),
  )
}

/**
 * The scenario that repeats a run of 0.8 or earlier. Its nodes started before the faults from time 0, and its seed drew
 * the Byzantine nodes differently. The protocol must be loaded.
 */
export function asEarlierRun(stored: Scenario): Scenario {
  const scenario = withDiskRenamed({ ...stored, version: scenarioVersion })
  const { faults, chaos, byzantine }: Scenario = {
    ...variantNamed(scenario.protocol).mutant?.scenario,
    ...scenario,
  }
  const hasFaultAtZero = faults?.some((spec) => /@[0.]+(?![\d.])/.test(spec))
  return {
    ...((chaos || hasFaultAtZero) && { nodeStart: 'before-faults' }),
    ...scenario,
    ...(chaos && !byzantine && { byzantine: earlierByzantine(completePlan(scenario)) }),
  }
}

function earlierByzantine(plan: Plan): string[] {
  const { seed, nodes, protocol, stakes } = plan
  // A user's attack could declare its own first seed.
  const firstSeedOf = ({ name, firstChaosSeed = 0 }: Attack & { firstChaosSeed?: number }) =>
    isBuiltOn(protocol, 'pbft') && laterPbftAttacks.includes(name) ? firstFullSeed : firstChaosSeed
  const attacks = protocol.attacks.filter((attack) => seed >= firstSeedOf(attack))
  const drawsLies = seed >= firstFullSeed
  const byzantine = drawByzantine(seed, nodes, { ...protocol, attacks }, stakes, drawsLies)
  return byzantineOf({ ...plan, byzantine })
}

function withDiskRenamed(scenario: Scenario): Scenario {
  // oxlint-disable-next-line vocabulary/no-retired-words -- scenario files of 0.2.0 have this value
  return scenario.disk === 'usual' ? { ...scenario, disk: 'default' } : scenario
}

/** The clocks and the nonces of a file that keeps a violation. */
function withSettingsOfShrunkFile(scenario: Scenario): Scenario {
  const { nodes, seed, network, workload, synchrony, requests = [] } = scenario
  const { protocol } = variantNamed(scenario.protocol)
  // The run may end at an event that only a drifting clock reaches in time. Patterns of delays came with exact clocks.
  const drifts = hasExactClocksByDefault(protocol) && !synchrony?.startsWith('sync:')
  // The shrinker has always stated these four settings, and 0.8 could not give a nonce separately.
  const isShrunk =
    [nodes, seed, network, workload].every((one) => one !== undefined) &&
    !requests.some((request) => submitCommandParts(request.trimStart())?.nonce !== undefined)
  return {
    ...(drifts && { inexactClocks: true }),
    ...(isShrunk && dependsOnNonceInText(scenario) && { nonceInText: true }),
    ...scenario,
  }
}

/** Whether the run may have a transaction that ends with ` #N`. Up to 0.8, that ending was its nonce. */
export function dependsOnNonceInText({ protocol, requests = [], workload }: Scenario): boolean {
  const state = chainStateOf(variantNamed(protocol).protocol)
  if (!state) return false
  const endsWithNumber = (request: string) =>
    /^\s*submit .* #\d+(?: at \S+ *)?@[^@]+$/s.test(request)
  return requests.some(endsWithNumber) || (!!state.drawTransaction && workload !== 'none')
}
