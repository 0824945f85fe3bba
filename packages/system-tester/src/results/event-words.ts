import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { faultEndWords } from '@quorate/reports/words/fault-words'
import { faultText } from '@quorate/simulator/simulation/faults/fault-table'
import { faultNodes, isOwnAction, type TestFault } from '../harness/test-fault.ts'
import type { TraceEvent } from '../harness/test-trace.ts'

const ownWords = {
  snapshot: 'take a snapshot on',
  transfer: 'transfer the leadership to',
  remove: 'remove',
  'disk-stall': 'stall the disk of',
  shutdown: 'shut down',
}

const workPhrases: { readonly [kind in NonNullable<TraceEvent['work']>]: string } = {
  files: 'finishes a file operation',
  crypto: 'finishes a call of crypto',
  zlib: 'finishes a call of zlib',
  dns: 'finishes a name lookup',
  handshake: 'gets a connection, which its program has not seen yet',
  terminate: 'gets SIGTERM',
  save: 'takes a snapshot',
  immediates: 'runs a callback of setImmediate',
}

/** What a node has finished, in words that follow its name. It is undefined for a timer. */
export function workWords({ work, fileCalls = [] }: TraceEvent): string | undefined {
  if (work === undefined || fileCalls.length === 0) return work && workPhrases[work]
  const calls = `has done, in this order: ${fileCalls.join(', ')}`
  return work === 'files' ? calls : `${workPhrases[work]}, and ${calls}`
}

/** `partition nodes 0, 1 from 2`, or `end of: crash node 1`. */
export function faultWords(fault: TestFault, isEnd = false, roles?: NodeRoles): string {
  const { action } = fault
  const nodes = faultNodes(fault)
  const inTurn = action.kind === 'shutdown' && nodes.length > 1 ? ' in turn' : ''
  const whom = listText(nodes.map((node) => nodeName(roles, node))) + inTurn
  const plain = isOwnAction(action)
    ? `${ownWords[action.kind]} ${whom}`
    : faultText({ ...fault, action, nodes }, roles)
  const text = fault.losesPower ? plain.replace(/^crash/, 'cut the power of') : plain
  if (isEnd) return `${faultEndWords}: ${text}`
  return fault.moment === undefined ? text : `${text} ${fault.moment}`
}

/** For a text that is quoted within a sentence. */
export function withoutFullStop(text = ''): string {
  return text.replace(/\.$/, '')
}
