import type { NodeId } from '@quorate/protocol-api'
import { Box, type Fill, type Point } from '../../kit/shapes.tsx'
import { type RaftServers, writeIn } from './raft-servers.ts'
import { commitsOf } from './raft-verdicts.ts'

interface LogProps extends Point {
  readonly servers: RaftServers
  readonly id: NodeId
  readonly width: number
  /** Whether to draw only what the server knows, which leaves out how many others have an entry. */
  readonly isOwnView?: boolean
}

const maxCellWidth = 46

/** A server's log, from its left edge. An entry is solid once this server knows that it is committed. */
export function RaftLog({ servers, id, x, y, width, isOwnView }: LogProps) {
  const { cluster } = servers
  const logs = cluster.nodes.map((node) => cluster.stateOf(node).log)
  const commits = commitsOf(servers).filter(({ node }) => node === id)
  const cells = Math.max(3, ...logs.map(({ length }) => length))
  const step = Math.min(maxCellWidth, width / cells)
  const running = cluster.living.get(id)
  // A restart resets the commit index. A crashed server shows what it knew before.
  const isKnownCommitted = (index: number, term: number) =>
    running
      ? index < running.commitIndex
      : commits.some((commit) => commit.index === index + 1 && commit.term === term)
  const fillOf = (index: number, term: number): Fill => {
    if (isKnownCommitted(index, term)) return 'solid'
    const own = logs[id]?.[index]
    const copies = logs.filter((log) => {
      const entry = log[index]
      return entry?.term === term && own && writeIn(entry) === writeIn(own)
    })
    return !isOwnView && 2 * copies.length > logs.length ? 'tinted' : 'dashed'
  }
  return (
    <>
      {Array.from({ length: cells }, (_, index) => {
        const cell = { x: x + (index + 0.5) * step, y, width: step - 4, height: 36 }
        const entry = logs[id]?.[index]
        if (entry === undefined)
          return (
            <rect key={index} class="area" {...cell} x={x + index * step + 2} y={y - 18} rx={5} />
          )
        const value = writeIn(entry)
        const isUnwritten = servers.hasUnwrittenEntries(id) && index + 1 === logs[id]?.length
        return (
          <Box
            key={index}
            {...cell}
            tone={isUnwritten ? 'fault' : (value ?? 'muted')}
            fill={fillOf(index, entry.term)}
            text={value ?? '–'}
            detail={step < maxCellWidth ? `${entry.term}` : `term ${entry.term}`}
          />
        )
      })}
    </>
  )
}
