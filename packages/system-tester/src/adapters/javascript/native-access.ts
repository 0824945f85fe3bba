import { stopWriteOutside } from './files/outside-writes.ts'
import { whenLoaded } from './module-loading.ts'
import type { NodeState } from './node-state.ts'
import { type Real, wrapClass, wrapFunction } from './wrapping.ts'

const util = process.getBuiltinModule('node:util')

/** Reports the rare features that reach the real clock or real files where no replacement can intervene. */
export function reportNativeAccess(node: NodeState): void {
  const uncontrolled =
    (words: string) =>
    <Result>(real: Real<Result>, args: unknown[]): Result => {
      const result = real(...args)
      node.link.reportUncontrolled(words)
      return result
    }
  wrapFunction(util, 'throttle', uncontrolled('called util.throttle, which reads the real clock'))
  whenLoaded('wasi', () => {
    const words = 'used node:wasi, whose clock, random numbers and files are real'
    wrapClass([process.getBuiltinModule('node:wasi')], 'WASI', uncontrolled(words))
  })

  const writingTo =
    (pathOf: (given: string) => string) =>
    (real: Real, args: unknown[]): unknown => {
      if (typeof args[0] === 'string') stopWriteOutside(node, pathOf(args[0]))
      return real(...args)
    }
  whenLoaded('v8', () =>
    wrapFunction(process.getBuiltinModule('node:v8'), 'writeHeapSnapshot', writingTo(String)),
  )
  // The getter `process.report` loads this module.
  whenLoaded('internal/process/report', () => {
    const { report } = process
    const { join } = process.getBuiltinModule('node:path')
    wrapFunction(
      report,
      'writeReport',
      writingTo((name) => join(report.directory, name)),
    )
  })
  reportLocalStorage(node)
}

/** `localStorage` is a database of SQLite, in the file that a flag names. Without the flag, it stores nothing. */
function reportLocalStorage(node: NodeState): void {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ')
  const [, path] = /.*--localstorage[-_]file[= ]"?([^\s"]+)/.exec(flags) ?? []
  const { get } = Object.getOwnPropertyDescriptor(globalThis, 'localStorage') ?? {}
  if (path === undefined || path === ':memory:' || get === undefined) return
  Object.defineProperty(globalThis, 'localStorage', {
    get() {
      stopWriteOutside(node, path)
      return get.call(globalThis)
    },
  })
}
