import type { NewCluster } from '@quorate/cluster/service/new-cluster'
import { shellWord } from '@quorate/primitives/shell-word'
import { withNpx } from '../output/with-npx.ts'

/** What to do after a restore or a recovery, as lines of text. */
export function nextSteps(cluster: NewCluster): string[] {
  return [`Start it: ${startCommand(cluster)}`, ...growthAdvice(cluster)]
}

function growthAdvice({ protocol, nodes, id, etcd, bumpRevision }: NewCluster): string[] {
  const isAlone = nodes === 1 || (etcd?.isPresumedAlone && bumpRevision === 'auto')
  if (id === undefined || !isAlone) return []
  if (etcd) return ["It starts as the only member. Add others with 'etcdctl member add'."]
  return protocol.membershipOf
    ? [
        "If the cluster is to grow, list all its future members in both --nodes and --join, with this node's address first. Then start each other node with the same lists, its own --id and an empty directory.",
        "With etcd's flags, give the new directory as --data-dir, and add the others with 'etcdctl member add'.",
      ]
    : [
        `${protocol.title} cannot add members later: for more than one, run this with --nodes and without --id, and copy each node's directory to its machine.`,
      ]
}

/** The command that starts the new cluster, or its one node. */
function startCommand({ data, protocol, file, id, nodes, etcd }: NewCluster): string {
  if (etcd) return withNpx(`quorate etcd --data-dir ${shellWord(data)} FLAGS-OF-ETCD`)
  const addresses = nodes === 1 ? 'HOST:PORT' : 'ADDRESSES'
  const start =
    id === undefined
      ? 'up'
      : `node --protocol ${shellWord(file ?? protocol.name)} --id ${id} --nodes ${addresses}`
  return withNpx(`quorate ${start} --data ${shellWord(data)}`)
}
