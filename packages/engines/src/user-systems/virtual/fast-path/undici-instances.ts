// undici is the library behind `fetch` and `WebSocket`. It keeps its timers and its connections in module-level
// variables, so each node needs an instance of its own. Its source is among those of Node.js's own modules.

import type { CurrentNode, NodeState } from '../javascript/node-state.ts'
import { giveUp } from './give-up.ts'

const { compileFunction } = process.getBuiltinModule('node:vm')

type Undici = Record<string, unknown> & { fetch(...args: unknown[]): unknown }

/** The part of `WebAssembly` that undici uses to compile its parser. */
interface Compiler {
  Module: new (bytes: Uint8Array) => object
}

const id = 'internal/deps/undici/undici'
const classNames = [
  'FormData',
  'Headers',
  'Request',
  'Response',
  'WebSocket',
  'EventSource',
  'MessageEvent',
  'CloseEvent',
  'ErrorEvent',
]
/** Where every copy of undici, such as the package, looks for the default connections. */
const sharedKeys = ['globalDispatcher.1', 'globalDispatcher.2', 'globalOrigin.1']

/** @param hasHttp whether `node:http` is loaded, which exports some of undici's classes */
export function replaceUndici(
  current: CurrentNode,
  hasHttp: boolean,
  realSetImmediate: typeof setImmediate,
): void {
  const instantiate = instantiator(realSetImmediate)
  const instances = new WeakMap<NodeState, Undici>()
  const undici = (): Undici => {
    const node = current()
    if (!instances.has(node)) instances.set(node, instantiate())
    return instances.get(node)!
  }
  const owners = hasHttp ? [globalThis, process.getBuiltinModule('node:http')] : [globalThis]
  for (const owner of owners) {
    for (const name of classNames.filter((one) => Reflect.ownKeys(owner).includes(one))) {
      // Redefining a lazy property would load Node.js's own instance.
      Reflect.deleteProperty(owner, name)
      Object.defineProperty(owner, name, {
        configurable: true,
        enumerable: owner !== globalThis,
        get: () => undici()[name],
        set(value) {
          undici()[name] = value
        },
      })
    }
  }
  Object.assign(globalThis, { fetch: (...args: unknown[]) => undici().fetch(...args) })
  for (const key of sharedKeys) {
    const get = () => giveUp('a node loaded another copy of undici')
    Object.defineProperty(globalThis, Symbol.for(`undici.${key}`), { get })
  }
}

function instantiator(realSetImmediate: typeof setImmediate): () => Undici {
  const source: string = Reflect.get(process, 'binding')('natives')[id]
  const parameters = ['exports', 'require', 'module', 'globalThis', 'WebAssembly']
  const webAssembly = cachingCompiler(realSetImmediate)
  let wrapper: ReturnType<typeof compileFunction> | undefined
  return () => {
    wrapper ??= compileFunction(source, parameters, { filename: `node:${id}` })
    const module = { exports: {} }
    const ownGlobal = new Proxy(
      {},
      { get: (own, key) => Reflect.get(typeof key === 'symbol' ? own : globalThis, key) },
    )
    wrapper(module.exports, process.getBuiltinModule, module, ownGlobal, webAssembly)
    return module.exports as Undici
  }
}

/** Compiles the parser once for all nodes. */
function cachingCompiler(realSetImmediate: typeof setImmediate): Compiler {
  const real: Compiler = Reflect.get(globalThis, 'WebAssembly')
  const byLength = new Map<number, object>()
  function Module(bytes: Uint8Array): object {
    if (!byLength.has(bytes.length)) byLength.set(bytes.length, new real.Module(bytes))
    return byLength.get(bytes.length)!
  }
  const compile = (bytes: Uint8Array) =>
    new Promise((resolve) => realSetImmediate(resolve, Module(bytes)))
  return Object.create(real, { Module: { value: Module }, compile: { value: compile } })
}
