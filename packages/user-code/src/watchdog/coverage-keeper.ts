// V8 discards a thread's block coverage when the last debugger leaves it. A test runner then reports branches as covered
// that never ran. So a thread that gets the watchdog's debugger also gets one of its own, which stays.

import type { Session } from 'node:inspector'

let session: Session | undefined

export function keepsCoverage(): boolean {
  return session !== undefined
}

/** A session in the same thread neither holds the thread in a pause nor delays the exit of the process. */
export function keepCoverage(): void {
  if (session) return
  const own = new (process.getBuiltinModule('node:inspector').Session)()
  session = own
  own.connect()
  own.post('Debugger.enable')
  own.post('Debugger.setSkipAllPauses', { skip: true })
  // Only a full heap still pauses. V8 then raises the heap's limit, and restores it only when the last debugger
  // leaves. That costs the coverage, but the next full heap would otherwise abort the process.
  own.once('Debugger.paused', () => {
    own.post('Debugger.disable')
    session = undefined
  })
}
