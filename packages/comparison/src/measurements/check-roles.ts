import { pluralize } from '@quorate/primitives/quantity'
import { isBuiltOn, variantNamed } from '@quorate/protocols/catalogue'
import { ScenarioError, within } from '@quorate/simulator/experiments/scenario/scenario'
import { parseRegions, totalNodes } from '@quorate/simulator/simulation/network/regions'
import type { ComparisonSettings } from './comparison-settings.ts'
import { parametersFor } from './deployment.ts'

const readMechanisms = { lease: 'lease reads', nearest: 'reads from the nearest replica' }

/**
 * Checks the settings `witnesses`, `nonVoters` and `readFrom` against the others.
 * @throws ScenarioError with a one-line message that says what is wrong, and how to fix it
 */
export function checkRoles(settings: ComparisonSettings): void {
  if (settings.witnesses !== undefined) {
    checkRole(settings, 'witnesses', 'witnesses')
    checkWitnessCount(settings)
  }
  if (settings.nonVoters !== undefined) {
    checkRole(settings, 'nonVoters', 'non-voters')
    checkMembersNotGiven(settings)
  }
  checkReadFrom(settings)
}

function checkRole(settings: ComparisonSettings, key: string, what: string): void {
  if (settings.place !== undefined)
    throw new ScenarioError(
      `${key}: --place chooses only voters: leave it out, and say where the voters are with --regions`,
    )
  if (settings.regions === undefined)
    throw new ScenarioError(
      `${key}: they are added to the voters of --regions, which is missing: add it, such as --regions Dallas=2,London=2`,
    )
  checkOnlyRaft(settings, key, what)
}

function checkOnlyRaft({ protocols }: ComparisonSettings, key: string, what: string): void {
  const other = protocols
    .map((name) => within('', () => variantNamed(name)))
    .find((variant) => !isBuiltOn(variant, 'raft'))
  if (other)
    throw new ScenarioError(
      `${key}: only raft has ${what}, and ${other.protocol.title} does not: name raft alone, as in quorate compare raft`,
    )
}

/** If the witnesses were a quorum, they could elect one of themselves with no voter to take over. */
function checkWitnessCount(settings: ComparisonSettings): void {
  const countOf = (key: 'regions' | 'witnesses') =>
    within(`${key}: `, () => totalNodes(parseRegions(settings[key] ?? {})))
  const [voters, witnesses] = [countOf('regions'), countOf('witnesses')]
  if (witnesses > voters)
    throw new ScenarioError(
      `witnesses: ${witnesses} witnesses beside ${pluralize(voters, 'voter')} would be a quorum without a node that can lead: use at most ${voters}`,
    )
}

function checkMembersNotGiven(settings: ComparisonSettings): void {
  const given = settings.protocols
    .flatMap((name) => Object.keys(parametersFor(name, settings)))
    .find((name) => name === 'initialVoters' || name === 'initialLearners')
  if (given !== undefined)
    throw new ScenarioError(`nonVoters: they set the parameter ${given}: leave that parameter out`)
}

function checkReadFrom(settings: ComparisonSettings): void {
  const { readFrom, reads, place } = settings
  if (readFrom === undefined) return
  if (!reads)
    throw new ScenarioError(
      'readFrom: it has no effect without reads: add their share, such as --reads 90%',
    )
  if (readFrom === 'quorum') return
  if (place !== undefined)
    throw new ScenarioError(
      `readFrom: --place assumes that every request waits for a quorum, which ${readMechanisms[readFrom]} do not: say where the nodes are with --regions`,
    )
  checkOnlyRaft(settings, 'readFrom', readMechanisms[readFrom])
}
