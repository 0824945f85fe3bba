import { dirname } from 'node:path'
import { fieldNamed, isDecimal, type SettingField, settings } from '@quorate/jobs/settings'
import { UsageError } from '@quorate/primitives/usage-error'
import { protocolNamed } from '@quorate/protocols'
import type { Scenario } from '@quorate/simulator/experiments'
import { isFaultKind } from '@quorate/simulator/run/flag-values'
import { readDataFile, settingsIn } from '@quorate/simulator/run/scenario-file'
import { withVariedNetworkFiles } from '@quorate/simulator/sweep/sweep'
import { defaultSeeds, type Sweep, sweepFrom } from '@quorate/simulator/sweep-rows'
import { printNotice } from '../process/terminal-job.ts'
import { loadNamedProtocols } from '../protocol-arguments/named-protocols.ts'
import {
  givenScenario,
  isInline,
  isName,
  networkOf,
  type RunFlags,
  withFlags,
} from '../run/run-flags.ts'

/** The flags that say what is swept. */
export interface SweepFlags extends RunFlags {
  readonly seeds?: string
  readonly runs?: number
  readonly vary?: string[]
}

/** The sweep to run: from a sweep's file, a scenario's file or a protocol, changed by the flags. Its protocols are loaded. */
export async function sweepOf(subject: string, flags: SweepFlags): Promise<Sweep> {
  if (flags.seed !== undefined)
    throw new UsageError('a sweep has no single --seed: write --seeds 1-1000, or --runs 1000')
  if (flags.seeds !== undefined && flags.runs !== undefined)
    throw new UsageError('give either --seeds or --runs, not both')
  const base = baseOf(subject)
  if (base) await loadNamedProtocols([base.scenario.protocol])
  const fixed = base ? withFlags(base.scenario, flags) : await givenScenario(subject, flags)
  const varied = (flags.vary ?? []).map((text) => variationOf(text, fixed))
  // Like --faults, varying the kinds of fault switches chaos on.
  const variesKinds = varied.some(([field]) => field === 'randomFaults')
  const scenario = variesKinds ? { ...fixed, chaos: true } : fixed
  const [twice] = varied.map(([field]) => field).filter((field, i, all) => all.indexOf(field) < i)
  if (twice !== undefined)
    throw new UsageError(`--vary has ${twice} twice: give all its values at once`)
  const given = flags.seeds ?? (flags.runs === undefined ? undefined : `1-${flags.runs}`)
  const vary = { ...base?.vary, ...Object.fromEntries(varied) }
  // The sweep's plan refuses a protocol that is not a text.
  await loadNamedProtocols((vary.protocol ?? []).filter((name) => typeof name === 'string'))
  const inChaos = scenario.chaos || vary.chaos?.includes(true)
  return {
    scenario,
    vary,
    seeds: given ?? base?.seeds ?? defaultSeeds,
    // A scenario keeps its own settings. For a protocol in chaos, the seed draws the settings that were
    // not given.
    ...(base?.drawSettings || (isName(subject) && inChaos) ? { drawSettings: true } : {}),
  }
}

/** The sweep in a file; undefined if the subject is not a sweep's file. */
function baseOf(subject: string): Sweep | undefined {
  if (isName(subject) || isInline(subject)) return undefined
  // Sweep files of earlier releases name their network relative to the working directory.
  const folders = [dirname(subject), '.']
  return readDataFile(subject, (data) => {
    if (typeof data !== 'object' || data === null || !('scenario' in data)) return undefined
    const sweep = sweepFrom({ ...data, scenario: settingsIn(data.scenario, folders, printNotice) })
    return withVariedNetworkFiles(sweep, folders, printNotice)
  })
}

function variationOf(text: string, scenario: Scenario): [string, unknown[]] {
  const [, name = '', values = ''] = /^([^=]+)=(.+)$/s.exec(text) ?? []
  if (name === '')
    throw new UsageError(
      `--vary '${text}': expected a value like nodes=3,5,7 or param.heartbeatMs=20,50`,
    )
  // `faults` is the key of the timed faults, and the flag of the kinds of random fault.
  const hasKinds = name === 'faults' && values.split(/[,;]/).every((one) => isFaultKind(one.trim()))
  const key = Object.hasOwn(settings, name) && !hasKinds ? name : (fieldNamed(name) ?? name)
  const field = key.replace(/^param\./, 'parameters.')
  const parameters = protocolNamed(scenario.protocol.split('+')[0] ?? '')?.node.schema.parameters
  if (!Object.hasOwn(settings, field) && Object.hasOwn(parameters ?? {}, name))
    throw new UsageError(
      `--vary ${name}: it is a parameter, so write --vary param.${name}=${values}`,
    )
  // Faults, shares and regions contain commas, so their values are separated by semicolons.
  const parts = values.split(
    values.includes(';') || ['hashPower', 'stakes', 'regions', 'randomFaults'].includes(field)
      ? ';'
      : ',',
  )
  return [field, parts.map((part) => valueIn(field, part.trim(), name, scenario))]
}

function valueIn(field: string, text: string, name: string, scenario: Scenario): unknown {
  const kind = Object.hasOwn(settings, field) ? settings[field as SettingField].kind : undefined
  if (kind === 'whole' || kind === 'decimal' || field.startsWith('parameters.'))
    return numberIn(text, `--vary ${name}: '${text}' must be a number`)
  if (kind === 'switch') {
    if (text !== 'true' && text !== 'false')
      throw new UsageError(`--vary ${name}: '${text}' must be true or false`)
    return text === 'true'
  }
  if (kind === 'shares')
    return text
      .split(',')
      .map((share) => numberIn(share, `--vary ${name}: '${text}': write 3,1,1;1,1,1`))
  if (kind === 'texts') {
    const earlier = scenario[field as 'faults' | 'byzantine'] ?? []
    return text === 'none' ? earlier : [...earlier, text]
  }
  return kind === 'network' ? networkOf(text) : text
}

function numberIn(text: string, otherwise: string): number {
  if (!isDecimal(text.trim())) throw new UsageError(otherwise)
  return Number(text)
}
