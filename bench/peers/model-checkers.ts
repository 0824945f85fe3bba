/** Quorate, Spin and TLC on the models in `models`. Each searches in one thread, without any reduction. */
import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { bundleCommand } from '../bundled-command.ts'
import { Missing, once, outputOf, target } from './programs.ts'
import { type Side, wholeCommand } from './sides.ts'

export type Model = 'commit' | 'synod'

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

export function quorate(model: Model): Side {
  const words = ['check', `./${model}.ts`, '--search', 'breadth-first', '--json']
  const command = [process.execPath, launcher(), ...words]
  const side = wholeCommand('Quorate', command, folder(), (output) => {
    if (output === '') return undefined
    const [{ verdict, uniqueStates }] = JSON.parse(output).worlds
    if (verdict === 'violated') return 'violated'
    return verdict === 'held' ? held(uniqueStates) : undefined
  })
  // Fills Node.js's compile cache, as a user's first command does.
  side.measure()
  return side
}

/** @param timed `search` leaves out the generation of the verifier and its compilation */
export function spin(model: Model, timed: 'all' | 'search'): Side {
  const [version] = /\d[\d.]+/.exec(outputOf(['spin', '-V'])) ?? []
  outputOf(['gcc', '--version'])
  // On these models, a higher level than -Og costs more in the compiler than it saves in the search.
  const level = timed === 'all' ? '-Og' : '-O2'
  const compile = `spin -a ${model}.pml && gcc -w ${level} -DSAFETY -DNOREDUCE -DBFS -o ${model} pan.c`
  if (timed === 'search') outputOf(['sh', '-c', compile], folder())
  const command = timed === 'all' ? ['sh', '-c', `${compile} && ./${model}`] : [`./${model}`]
  return wholeCommand(`Spin ${version}`, command, folder(), (output) => {
    if (/^pan:\d+: assertion violated/m.test(output)) return 'violated'
    const [, states] = /errors: 0\n +(\d+) states, stored/.exec(output) ?? []
    return states && held(states)
  })
}

/** @param jar the absolute path of `tla2tools.jar` */
export function tlc(model: Model, jar: string | undefined): Side {
  if (jar === undefined) throw new Missing('name tla2tools.jar with --tlc')
  outputOf(['java', '-version'])
  const module = { commit: 'Commit', synod: 'Synod' }[model]
  const words = ['tlc2.TLC', '-workers', '1', '-cleanup', '-config', 'safety.cfg', module]
  const command = ['java', '-XX:+UseParallelGC', '-cp', jar, ...words]
  return wholeCommand('TLC', command, folder(), (output) => {
    if (output.includes('Invariant Safe is violated')) return 'violated'
    const [, states] = /(\d+) distinct states found, 0 states left/.exec(output) ?? []
    return states && output.includes('No error has been found') ? held(states) : undefined
  })
}
