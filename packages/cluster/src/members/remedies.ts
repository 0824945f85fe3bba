// Advice for the operator, which several error messages share.

interface Flags {
  readonly etcd?: unknown
}

/** How a node with an empty directory joins, in the flags that this node was started with. */
export function howToJoin(options: Flags): string {
  return options.etcd
    ? `${howToRejoin(options)}. Run 'etcdctl member add' first, unless 'etcdctl member list' still shows its peer URL`
    : '--join'
}

/** The same for a node whose address still belongs to a member. */
export function howToRejoin({ etcd }: Flags): string {
  return etcd
    ? '--initial-cluster-state existing, with its peers in --initial-cluster'
    : '--join HOST:PORT of a running peer'
}

export const howToGrowFromOne =
  'to let it grow, add --join with the addresses of the future members, and then start those with empty directories and --join'

/** How to replace a node if the members are fixed. The restore would lose any write that follows the backup. */
export const howToRestoreAll =
  "stop the clients, run 'quorate backup' on the other nodes, and restore every node from that file"

/** Members recognise each other by the digest of their first snapshot, which includes the revision. */
export const howToRestoreAlike = 'restore the same backup into it, with the same --bump-revision'
