import { whenLoaded } from './module-loading.ts'
import type { NodeState } from './node-state.ts'
import { replaceAtomicWaits } from './time/atomic-waits.ts'
import { replaceWallClock } from './time/clocks.ts'
import { wrapFunction } from './wrapping.ts'

type Globals = typeof globalThis

/** Each context of `node:vm` has its own `Date`, `Math` and so on. This replaces them before its first code runs. */
export function replaceInVmContexts(node: NodeState): void {
  whenLoaded('vm', () => {
    const vm = process.getBuiltinModule('node:vm')
    const { runInContext } = vm.Script.prototype
    const prepared = new WeakSet<object>()
    const prepare = (context: unknown): void => {
      if (typeof context !== 'object' || context === null) return
      if (prepared.has(context) || !vm.isContext(context)) return
      prepared.add(context)
      const script = new vm.Script('({ globals: this, OwnObject: {}.constructor })')
      const { globals, OwnObject } = runInContext.call(script, context)
      replaceBuiltIns(context, globals, OwnObject, node)
    }
    // The other ways to run a script in a context all end in this method.
    wrapFunction(vm.Script.prototype, 'runInContext', (real, args) => {
      prepare(args[0])
      return real(...args)
    })
    wrapFunction(vm, 'compileFunction', (real, args) => {
      prepare(Object(args[2]).parsingContext)
      return real(...args)
    })
  })
}

function replaceBuiltIns(
  context: object,
  globals: Globals,
  OwnObject: ObjectConstructor,
  node: NodeState,
): void {
  // A property of the context object hides the built-in of the same name.
  const names = ['Date', 'Intl', 'Temporal', 'Math', 'Atomics']
  const entries = names.map((name) => [name, Reflect.get(globals, name)] as const)
  const builtIns: Partial<Globals> = Object.fromEntries(
    entries.filter(([, value]) => value instanceof OwnObject),
  )
  replaceWallClock(builtIns, node)
  if (builtIns.Atomics) replaceAtomicWaits(builtIns.Atomics, node)
  if (builtIns.Math) builtIns.Math.random = () => node.random.next()
  if (builtIns.Date === undefined) return
  Reflect.set(globals, 'Date', builtIns.Date)
  // The assignment is also copied to the context object, where the program would see it.
  if (context !== globals) Reflect.deleteProperty(context, 'Date')
}
