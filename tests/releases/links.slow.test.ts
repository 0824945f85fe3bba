// A link is stored data too: it must show the run that its author saw.

import { Experiment, planOf } from '@quorate/simulator/experiments'
import { run } from 'quorate/engines'
import { expect, test } from 'vitest'
import { readFragment } from '../../packages/lab/src/book/sandbox/link.ts'
import { startNetwork } from '../../packages/lab/src/book/sandbox/network/networks.ts'
import { scenarioOf, settingsOf } from '../../packages/lab/src/scenario-address.ts'
import { expectSameRun, type Outcome, recordedIn } from './testing/recorded-runs.ts'
import { copyOf, expectUnchanged } from './testing/released-files.ts'

interface LabLink extends Outcome {
  readonly what: string
  readonly link: string
}

function scenarioOfLink(link: string) {
  return scenarioOf(settingsOf(link))
}

const links = recordedIn<LabLink>('0.8.0/links/lab.json')

/** Such a link cannot be told apart from one that is written today, and must mean what the same flags mean. */
const isReordered = ({ link }: LabLink) =>
  /@0u?s/.test(link) && !/chaos|exact|node-start/.test(link)

test.for(links.filter(isReordered))(
  'the link with $what has a note, whose advice gives its recorded run',
  (recorded) => {
    const reportOf = (link: string) =>
      new Experiment(planOf(scenarioOfLink(link))).complete().report(0)
    expect(reportOf(recorded.link).note).toContain('set nodeStart to before-faults')
    expectSameRun(reportOf(`${recorded.link}&node-start=before-faults`), recorded)
  },
)

test.for(links.filter((one) => !isReordered(one)).map((one) => [one.what, one] as const))(
  'a link to the lab gives its recorded run: %s',
  ([, recorded]) => {
    const experiment = new Experiment(planOf(scenarioOfLink(recorded.link)))
    expectSameRun(experiment.complete().report(0), recorded)
  },
)

// No built-in protocol would draw extremes below seed 12, so these links name a user's protocol.
test.for(recordedIn<LabLink>('0.8.0/links/lease-lock.json'))(
  'the link $link gives its recorded run',
  async (recorded) => {
    const copy = copyOf('0.8.0/links')
    const protocol = `${copy}/lease-lock.ts`
    // `run` loads the protocol's file, which the lab has done before it reads a link.
    await run({ protocol, for: '1ms' })
    const link = recorded.link.replace('./lease-lock.ts', encodeURIComponent(protocol))
    expectSameRun(new Experiment(planOf(scenarioOfLink(link))).complete().report(0), recorded)
    expectUnchanged(copy, '0.8.0/links')
  },
)

test.for(recordedIn<{ readonly link: string }>('0.8.0/links/sandbox.json'))(
  'the sandbox link $link gives its recorded run',
  ({ link, ...recorded }) => {
    const { run: shared, problem } = readFragment(link)
    if (!shared) throw new Error(problem ?? `${link} is not a link to the sandbox`)
    const network = startNetwork(shared.protocol)
    for (const action of shared.actions) network.act(action)
    const { bank, microsUntilFinal, nodes } = network.snapshot()
    const balances = nodes.map((node) => node?.balances ?? null)
    const traceHash = network.simulator.trace.hash
    expect({ traceHash, bank, microsUntilFinal, balances }).toEqual(recorded)
  },
)
