import { join } from 'node:path'
import { planOf } from '@quorate/simulator/experiments'
import { loadProtocols } from '@quorate/user-code/loader/user-protocol'
import type { ChainContext, ChainDeclaration } from 'quorate'
import { type IncentivesReport, incentives } from 'quorate/engines'

/** A chain whose report is checked. */
export interface Subject {
  /** The path of its file, from the root of the repository. */
  readonly file: string
  readonly parameters?: { readonly [name: string]: number }
  /** How many blocks its difficulty remembers. That determines how long a run must be. */
  readonly windowBlocks: number
}

/** A subject, with the rules that its file gave to `defineChain`. */
export interface LoadedSubject extends Subject {
  readonly rules: ChainDeclaration
  /** All its parameters, including those that keep their defaults. */
  readonly parameterValues: ChainContext['parameters']
}

const pathOf = ({ file }: Subject) => join(import.meta.dirname, '../../..', file)

export async function loadSubject(subject: Subject): Promise<LoadedSubject> {
  const path = pathOf(subject)
  await loadProtocols([path])
  const { node, parameters } = planOf({ protocol: path, parameters: subject.parameters ?? {} })
  const parameterValues = parameters as ChainContext['parameters']
  return { ...subject, rules: Reflect.get(node, 'chain'), parameterValues }
}

/** The report that `quorate incentives` gives for the subject's file. */
export function reportOn(subject: Subject, budgetFactor = 1): Promise<IncentivesReport> {
  return incentives(pathOf(subject), {
    parameters: subject.parameters ?? {},
    budgetFactor,
    threads: 1,
  })
}
