import { worldOptions } from '@quorate/model-checker'
import type { Protocol } from '@quorate/protocol-api'
import { catalogue, variantNamed } from '@quorate/protocols'
import { displayName } from '@quorate/protocols/define-protocol/display-name'
import { formerNames } from '@quorate/protocols/define-protocol/former-names'
import { describe, expect, test } from 'vitest'
import { Experiment, planOf, type Scenario } from './index.ts'
import { propertiesKnown } from './verdict/properties.ts'

const dialect =
  // oxlint-disable-next-line vocabulary/no-retired-words -- the words that no name may have
  /\blast$|last their|what is counted|take their time|two faces|\bminds?\b|asked twice|in time$|take turns|value a |from stamps|given up|liars|that lies|on-trust|hearsay|unlawful|-taken|believed|invents-|loyalty|run-again|the fold/

/** The names of a protocol, in groups within which a flag has to tell them apart. */
function namesOf(protocol: Protocol): string[][] {
  const worlds = [
    ...(protocol.worlds ?? []),
    ...protocol.mutants.flatMap(({ world }) => world ?? []),
  ]
  const checked = worlds.flatMap((world) => {
    const { invariants = [], history } = worldOptions(protocol, world)
    return [...invariants, ...(history?.always ?? []), ...(history?.settled ?? [])]
  })
  const workloads =
    protocol.name === 'raft'
      ? [{}, { workload: 'store' }, { workload: 'store', variedRequests: true }]
      : [{}]
  return [
    workloads.flatMap((more) => propertiesKnown(planOf({ protocol: protocol.name, ...more }))),
    [...checked, protocol.eventually ?? []].flat().map(({ property }) => property),
    ...[worlds, protocol.mutants, protocol.attacks, protocol.brokenAssumptions ?? []].map((all) =>
      all.map(({ name }) => name),
    ),
  ].map((group) => [...new Set(group)])
}

describe.for(catalogue)('the names of $name', (protocol) => {
  const names = namesOf(protocol).flat()

  test('have no known dialect', () => {
    expect(names.filter((name) => dialect.test(name))).toEqual([])
  })

  test('are not translated', () => {
    expect(names.map((name) => displayName(protocol, name))).toEqual(names)
  })

  test('replace the former names of its planted bugs and attacks', () => {
    const has = (parts: readonly { name: string }[], name: string) =>
      parts.some((one) => one.name === name)
    for (const [former, name] of formerNames) {
      if (has(protocol.mutants, name))
        expect(variantNamed(`${protocol.name}+${former}`).name).toBe(`${protocol.name}+${name}`)
      if (!has(protocol.attacks, name)) continue
      const byzantine = [`0=${former}@1s`]
      const plan = planOf({ protocol: protocol.name, byzantine, allowExcessFaults: true })
      expect(plan.scenario.byzantine).toEqual([`0=${name}@1s`])
    }
  })
})

test('every former name leads to a name of a built-in protocol', () => {
  const all = catalogue.flatMap(namesOf).flat().join('\n')
  expect([...formerNames.values()].filter((name) => !all.includes(name))).toEqual([])
})

test('a scenario may use former names, and its report has only today’s', () => {
  const reportOf = (bug: string, property: string) => {
    const expected = { verdict: 'violated', property }
    const scenario: Scenario = { protocol: `paxos+${bug}`, chaos: true, expect: expected }
    for (let seed = 1; seed <= 100; seed++) {
      const report = new Experiment(planOf({ ...scenario, seed })).complete().report(0)
      if (report.asExpected) return report
    }
    throw new Error(`no seed violates ${property}`)
  }
  const former = reportOf('told-before-written', 'acceptances kept')
  expect(former).toEqual(reportOf('accepted-before-written', 'acceptances are durable'))
  expect(former.protocol).toBe('paxos+accepted-before-written')
  expect(former.properties.find(({ witness }) => witness)?.name).toBe('acceptances are durable')
})

test('a former name of a world is translated, but no other text with the same words', () => {
  const { protocol } = variantNamed('raft')
  expect(displayName(protocol, 'one server, a request asked twice, a crash between')).toBe(
    'one server, a retried request, a crash between',
  )
  expect(displayName(protocol, 'a request asked twice a day')).toBe('a request asked twice a day')
})

test('the name of a planted bug is translated after that of its protocol', () => {
  expect(displayName(variantNamed('raft').protocol, 'raft+retry-run-again')).toBe(
    'raft+retry-applied-twice',
  )
})

test('a name that a protocol declares is not translated', () => {
  const invariants = [{ property: 'consistency', broken: () => undefined }]
  expect(displayName({ invariants }, 'consistency')).toBe('consistency')
})

test('agreement among all nodes is uniform only beside an invariant of the same name', () => {
  const invariants = [{ property: 'agreement', broken: () => undefined }]
  expect(displayName({}, 'decisions last')).toBe('agreement')
  expect(displayName({ invariants }, 'decisions last')).toBe('uniform agreement')
})
