import { stopWriteOutside } from './files/outside-writes.ts'
import { getBuiltinModule, whenLoaded } from './module-loading.ts'
import type { CurrentNode } from './node-state.ts'
import { type Real, wrapClass, wrapFunction } from './wrapping.ts'

const util = process.getBuiltinModule('node:util')

/** Reports the rare features that reach the real clock or real files where no replacement can intervene. */
export function reportNativeAccess(current: CurrentNode): void {
  const uncontrolled =
    (words: string) =>
    <Result>(real: Real<Result>, args: unknown[]): Result => {
      const result = real(...args)
      current().link.reportUncontrolled(words)
      return result
    }
  wrapFunction(util, 'throttle', uncontrolled('called util.throttle, which reads the real clock'))
  whenLoaded('wasi', () => {
    const words = 'used node:wasi, whose clock, random numbers and files are real'
    wrapClass([getBuiltinModule('node:wasi')], 'WASI', uncontrolled(words))
  })

  const writingTo =
    (pathOf: (given: string) => string) =>
    (real: Real, args: unknown[]): unknown => {
      if (typeof args[0] === 'string') stopWriteOutside(current(), pathOf(args[0]))
      return real(...args)
    }
  whenLoaded('v8', () =>
    wrapFunction(getBuiltinModule('node:v8'), 'writeHeapSnapshot', writingTo(String)),
  )
  // The getter `process.report` loads this module.
  whenLoaded('internal/process/report', () => {
    const { report } = process
    const { join } = getBuiltinModule('node:path')
    wrapFunction(
      report,
      'writeReport',
      writingTo((name) => join(report.directory, name)),
    )
  })
  reportLocalStorage(current)
}

/** `localStorage` is a database of SQLite, in the file that a flag names. Without the flag, it stores nothing. */
function reportLocalStorage(current: CurrentNode): void {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ')
  const [, path] = /.*--localstorage[-_]file[= ]"?([^\s"]+)/.exec(flags) ?? []
  const { get } = Object.getOwnPropertyDescriptor(globalThis, 'localStorage') ?? {}
  if (path === undefined || path === ':memory:' || get === undefined) return
  Object.defineProperty(globalThis, 'localStorage', {
    get() {
      stopWriteOutside(current(), path)
      return get.call(globalThis)
    },
  })
}
