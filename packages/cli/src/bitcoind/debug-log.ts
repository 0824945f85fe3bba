/** The node's log. Test harnesses wait for some of Bitcoin Core's lines, so those have its words. */

import { mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import type { RegtestNode } from '@quorate/bitcoin'
import { LogWriter } from '@quorate/bitcoin/log-writer'

export type Log = (line: string) => void

/** @param path undefined for no file */
export function debugLog(path: string | undefined, printsToConsole: boolean): Log {
  let writer: LogWriter | undefined
  return (line) => {
    const stamped = `${new Date().toISOString()} ${line}`
    if (printsToConsole) process.stdout.write(`${stamped}\n`)
    if (path === undefined) return
    if (writer) return writer.appendWhenPossible(path, stamped)
    // A path that cannot be used ends the start. Later, a full disk only delays the lines.
    mkdirSync(dirname(path), { recursive: true })
    writer = new LogWriter(dirname(path), false)
    writer.append(path, stamped)
  }
}

/** Logs each new tip, and each block that leaves the chain because it was invalidated. */
export function logChain(node: RegtestNode, log: Log): void {
  node.watch((event) => {
    if (event.kind !== 'tip') return
    const lowest = event.disconnected.at(-1)
    if (lowest && node.machine.marks.has(lowest.id))
      log(`InvalidChainFound: invalid block=${lowest.id}  height=${lowest.height}`)
    for (const { id, height } of event.connected.length > 0 ? event.connected : [node.tip])
      log(`UpdateTip: new best=${id} height=${height}`)
  })
}
