import { flagWords, tableShapes } from '@quorate/jobs/input/option-table'
import { jobOptionShapes, validOptions } from '@quorate/jobs/input/options'
import { type Job, runJob } from '@quorate/jobs/job'
import { shellWord } from '@quorate/primitives/shell-word'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import type { AnyNode, Protocol } from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { maxSearchedNodes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { worldFrom } from '@quorate/protocol-api/worlds/world-shape'
import { protocolNamed, variantNamed } from '@quorate/protocols'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { parseFlagValue } from '@quorate/simulator/run/flag-values'
import { refuseSharedState } from '@quorate/user-code/loader/shared-state'
import { loadForThreads, loadProtocols, pinProtocol } from '@quorate/user-code/loader/user-protocol'
import { optionalPart, stoppable } from '@quorate/user-code/watchdog/watchdog'
import { foundCounterexample, withExplanation } from './check-counterexample.ts'
import { type CheckOptions, checkOptions } from './check-options.ts'
import type { CheckReport } from './check-report.ts'
import { checkWorlds } from './check-stages.ts'
import { type CheckSubject, protocolSubject } from './check-subject.ts'
import { type SearchChoice, searchChoice } from './search-choice.ts'
import { limitsOf } from './search-limits.ts'

/**
 * Simulates and model-checks a protocol, as `quorate check` does. If the check is aborted, its verdict is inconclusive.
 * @param protocol a name, a file, or the result of `defineProtocol`. A name or a file may end in `+PLANTED-BUG`.
 */
export async function check<N extends AnyNode>(
  protocol: string | Protocol<N>,
  options: CheckOptions = {},
): Promise<CheckReport> {
  validOptions(options, { ...tableShapes(checkOptions), ...jobOptionShapes })
  return runJob(options, async (job) => {
    const { subject, choice } = await prepareCheck(protocol, options, job.notify)
    const report = await checkWorlds(subject, choice, job)
    const command = typeof protocol === 'string' ? commandOf(subject.name, options) : undefined
    const found = await optionalPart('the violation was not explained', job.notify, () =>
      foundCounterexample(report, { check: command }),
    )
    return withExplanation(report, found)
  })
}

/** The command that finds the same violation. It needs no workers, and their address may have a password. */
function commandOf(name: string, { redis: _, parameters, ...options }: CheckOptions): string {
  const pairs = Object.entries(parseFlagValue('parameters', parameters) ?? {})
  const flags = flagWords(checkOptions, {
    ...options,
    parameters: pairs.map((pair) => pair.join('=')),
  })
  return ['quorate', 'check', name, ...flags].map(shellWord).join(' ')
}

/** Changes to the worlds that only the command's flags can express. */
interface WorldEdit {
  /** Whether they describe a new world, unless the options name one. */
  readonly isCustom: boolean
  /** The edited world, which has not been validated yet. */
  apply(world: CheckWorld): CheckWorld
}

const noEdit: WorldEdit = { isCustom: false, apply: (world) => world }

/** Loads the protocol, and chooses the worlds and the search. The command also needs these for its text. */
export async function prepareCheck<N extends AnyNode>(
  protocol: string | Protocol<N>,
  options: CheckOptions,
  notify: Job['notify'],
  edit = noEdit,
): Promise<{ readonly subject: CheckSubject; readonly choice: SearchChoice }> {
  const { world, nodes, liveness = false } = options
  const parameters = parseFlagValue('parameters', options.parameters) as CheckWorld['parameters']
  const choice = searchChoice(options)
  const name = typeof protocol === 'string' ? protocol : registeredName(protocol)
  const usesThreads =
    (choice.name === 'depth-first' && choice.threads > 1) || choice.redis !== undefined
  if (usesThreads) await loadForThreads([name], notify)
  else if (typeof protocol === 'string') await loadProtocols([name], notify)
  else await pinProtocol(name)
  refuseSharedState(withUsageErrors(() => variantNamed(name)).protocol)
  // An exhaustive search that is named has no cap, and would not end in all the worlds of a size.
  const derivesWorlds =
    choice.isDefault || (choice.name === 'deep' && (nodes ?? 0) <= maxSearchedNodes)
  const isOneWorld = world !== undefined || edit.isCustom || !derivesWorlds
  // With clocks that advance only at their own timeouts, a timer that a message resets would fire too early.
  const mayShareClock =
    choice.symmetry === 'none' &&
    choice.reduction === 'none' &&
    !extendsBuiltIn(withUsageErrors(() => variantNamed(name)).node)
  const change = (base: CheckWorld) => {
    const edited = edit.apply(isOneWorld && nodes !== undefined ? { ...base, nodes } : base)
    return worldFrom({
      ...(mayShareClock && edited.timing === 'lockstep' && { clock: 'global' }),
      ...edited,
      ...(parameters && { parameters: { ...edited.parameters, ...parameters } }),
      bounds: { ...edited.bounds, ...limitsOf(options) },
    })
  }
  // The choice of the worlds takes a few steps of the protocol.
  const subject = await stoppable(() =>
    protocolSubject(name, {
      world: typeof world === 'number' ? String(world) : world,
      isCustom: edit.isCustom || (isOneWorld && nodes !== undefined),
      nodes: isOneWorld ? undefined : nodes,
      change: (base) => withUsageErrors(() => change(base)),
      liveness,
    }),
  )
  return { subject, choice }
}

/** Reports and counterexamples name their protocol, so it must be the one that is registered under its name. */
function registeredName<N extends AnyNode>(protocol: Protocol<N>): string {
  const isRegistered = (protocolNamed(protocol.name) as unknown) === protocol
  return (isRegistered ? protocol : defineProtocol(protocol)).name
}
