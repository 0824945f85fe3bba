import { parseArgs } from 'node:util'
import { refuse } from '../refuse.ts'
import { countFlag } from '../service/count-flag.ts'
import { sized } from '../size.ts'

const allProtocols = ['raft', 'pbft', 'hotstuff', 'simplex', 'mysticeti']
const defaultSeconds = sized(10, 1)
const defaultClients = sized([32, 128, 512], [6])
/** Without a stable leader, a request's latency depends on whose turn it is, so a median needs more samples. */
export const rotationFactor = 4

export const usage = `usage: npm run bench -- calibration [FLAGS]

Runs protocols as real processes behind proxies that add delay and limit bandwidth, and prints their
latency and throughput beside what 'quorate compare' predicts. See bench/README.md.

  --protocols LIST  the protocols to run (default: ${allProtocols.join(',')})
  --seconds N       the duration of each measurement (default: ${defaultSeconds}); that of latency is
                    ${rotationFactor} times as long for a protocol without a stable leader
  --clients N       the clients that measure throughput (default: the best of ${defaultClients.join(', ')})
  --only-reads      measure only Raft's lease reads and its non-voter
  --json            print JSON instead of Markdown tables
  --help            print this text`

const options = {
  protocols: { type: 'string', default: allProtocols.join(',') },
  seconds: { type: 'string', default: String(defaultSeconds) },
  clients: { type: 'string' },
  'only-reads': { type: 'boolean', default: false },
  json: { type: 'boolean', default: false },
  help: { type: 'boolean', short: 'h', default: false },
} as const

/** Parses the command line, or ends the process with exit code 2. */
export function parseFlags() {
  const { protocols, seconds, clients, json, help, 'only-reads': onlyReads } = givenFlags()
  const names = [...new Set(protocols.split(','))]
  const unknown = names.find((name) => !allProtocols.includes(name))
  if (unknown !== undefined)
    refuse(`--protocols has '${unknown}': choose among ${allProtocols.join(', ')}`)
  if (onlyReads && !names.includes('raft'))
    refuse('--only-reads measures Raft, which --protocols does not have: leave --protocols out')
  return {
    protocols: onlyReads ? [] : names,
    measuresReads: names.includes('raft'),
    seconds: countFlag('--seconds', seconds),
    clients: clients === undefined ? defaultClients : [countFlag('--clients', clients)],
    json,
    help,
  }
}

function givenFlags() {
  try {
    return parseArgs({ options }).values
  } catch (error) {
    const [problem] = (error as Error).message.split(/\.\s/)
    return refuse(`${problem}: --help lists the flags`)
  }
}
