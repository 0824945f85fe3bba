/** Quorate, Spin and TLC on the models in `models`. Each searches in one thread, without any reduction. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { bundleCommand } from '../bundled-command.ts'
import { Missing, once, outputOf, target } from './programs.ts'
import { type Side, wholeCommand } from './sides.ts'

/** A model at one size. */
export interface Model {
  /** The name of its files in `models`, without the extension. */
  readonly file: string
  /** Quorate reads these from the environment, and Spin gets them as macros. */
  readonly parameters: { readonly [name: string]: number }
  /** Spin's hash table has two to this power slots, which should be two to four per state. */
  readonly hashBits: number
}

/** These two are the sizes that the models for TLC have. */
export const smallCommit: Model = { file: 'commit', parameters: { MANAGERS: 7 }, hashBits: 20 }
export const paxosWithBug: Model = {
  file: 'synod',
  parameters: { ACCEPTORS: 3, BUG: 1 },
  hashBits: 18,
}

/** Spin and TLC write their files beside the model, so all tools work on a copy. */
const folder = once(() => {
  const path = join(target, 'models')
  rmSync(path, { recursive: true, force: true })
  cpSync(join(import.meta.dirname, 'models'), path, { recursive: true })
  return path
})

const launcher = once(() => {
  const path = join(folder(), 'quorate')
  mkdirSync(path)
  return bundleCommand(path)
})

/** A search stops at its first violation, so the numbers of states are compared only if the model holds. */
function held(states: string | number): string {
  return `held, ${states} states`
}

function assignments({ parameters }: Model): string[] {
  return Object.entries(parameters).map(([name, value]) => `${name}=${value}`)
}

export function quorate(model: Model): Side {
  const words = ['check', `./${model.file}.ts`, '--search', 'breadth-first', '--json']
  const command = [...assignments(model), process.execPath, launcher(), ...words]
  // The first command on a file checks its types and fills Node.js's compile cache. Later commands skip both.
  spawnSync('env', [...command, '--states', '10000'], { cwd: folder() })
  return wholeCommand('Quorate', ['env', ...command], folder(), (output) => {
    if (output === '') return undefined
    const [{ verdict, uniqueStates }] = JSON.parse(output).worlds
    if (verdict === 'violated') return 'violated'
    return verdict === 'held' ? held(uniqueStates) : undefined
  })
}

/**
 * Spin as its users tune it for speed: it searches depth first, and neither compresses states nor checks array bounds.
 * The time to generate and compile the verifier is not counted.
 */
export function spin(model: Model): Side {
  const [version] = /\d[\d.]+/.exec(outputOf(['spin', '-V'])) ?? []
  const macros = assignments(model).map((assignment) => `-D${assignment}`)
  const flags = ['-O2', '-DSAFETY', '-DNOREDUCE', '-DNOFAIR', '-DNOBOUNDCHECK', '-DNOCOMP']
  outputOf(['gcc', '--version'])
  outputOf(['spin', ...macros, '-a', `${model.file}.pml`], folder())
  outputOf(['gcc', '-w', ...flags, '-o', model.file, 'pan.c'], folder())
  // A state without a successor is no error (-E), and unreached statements need no list (-n).
  const command = [`./${model.file}`, '-E', '-n', `-w${model.hashBits}`]
  return wholeCommand(`Spin ${version}`, command, folder(), (output) => {
    if (/^pan:\d+: assertion violated/m.test(output)) return 'violated'
    const [, states] = /errors: 0\n +(\d+) states, stored/.exec(output) ?? []
    return states && held(states)
  })
}

/** @param jar the absolute path of `tla2tools.jar` */
export function tlc(module: 'Commit' | 'Synod', jar: string | undefined): Side {
  if (jar === undefined) throw new Missing('name tla2tools.jar with --tlc')
  outputOf(['java', '-version'])
  const words = ['tlc2.TLC', '-workers', '1', '-cleanup', '-config', 'safety.cfg', module]
  const command = ['java', '-XX:+UseParallelGC', '-cp', jar, ...words]
  return wholeCommand('TLC', command, folder(), (output) => {
    if (output.includes('Invariant Safe is violated')) return 'violated'
    const [, states] = /(\d+) distinct states found, 0 states left/.exec(output) ?? []
    return states && output.includes('No error has been found') ? held(states) : undefined
  })
}
