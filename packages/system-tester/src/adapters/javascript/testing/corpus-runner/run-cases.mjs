// Runs the cases of one subject. This code is the same on real Node.js and under Quorate.

import { runUntilExit } from './exiting-cases.mjs'

/** Virtual time may pass much faster than real time, and a real machine may be busy. */
const caseTimeoutMs = 60_000
const defaultRepeats = 20

/**
 * @param startPeer starts the second process, for the kinds `withPeer` and `exiting`
 * @returns the result of each case, by its name
 */
export async function runCases({ subject, kind }, startPeer) {
  const { [kind]: cases } = await import(new URL(`../corpus/${subject}.mjs`, import.meta.url).href)
  const results = {}
  for (const [name, one] of Object.entries(cases)) {
    const run =
      kind === 'exiting' ? (log) => runUntilExit({ subject, name, ...one }, log, startPeer) : one
    results[name] = kind === 'racy' ? await outcomesOf(one) : await resultOf(run, startPeer)
  }
  return results
}

async function outcomesOf({ run, repeats = defaultRepeats }) {
  const outcomes = new Set()
  for (let count = 0; count < repeats; count += 1) outcomes.add(await valueOrFailure(run))
  return [...outcomes]
}

async function resultOf(run, startPeer) {
  const logs = {}
  const writerOf = (side) => (line) => {
    logs[side] = logs[side] === undefined ? String(line) : `${logs[side]}; ${line}`
  }
  const log = { client: writerOf('client'), server: writerOf('server') }
  const value = await valueOrFailure(() => run(log, startPeer))
  return { value, ...logs }
}

/** One case that fails must not hide the results of the others. */
async function valueOrFailure(run) {
  let fail
  const failed = new Promise((_, reject) => {
    fail = reject
  })
  const timer = setTimeout(() => fail('it did not end'), caseTimeoutMs)
  process.on('uncaughtException', fail)
  try {
    return await Promise.race([run(), failed])
  } catch (error) {
    return `failed: ${String(error)}`
  } finally {
    clearTimeout(timer)
    process.off('uncaughtException', fail)
  }
}
