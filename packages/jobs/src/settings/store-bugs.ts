/** The planted bugs of the workload `store`, as typed after its name: `store+read-without-quorum`. */
export const storeBugs = [
  'watch-resumes-from-now',
  'watch-repeats-revision',
  'compaction-hides-deletion',
  'read-without-quorum',
  'revoke-keeps-keys',
  'follower-renews-lease',
  'lease-ends-with-leader',
  'first-request-retried',
  'directory-ids-ignored',
  'first-election-at-once',
  'first-member-never-stops',
  'first-election-by-majority',
  'first-election-unconfirmed',
] as const

export type StoreBug = (typeof storeBugs)[number]

/** The workloads that keep members off the network by themselves, with or without chaos. */
export const staggeredWorkloads = [
  'store+unanimous-first-election',
  'store+first-election-by-majority',
  'store+first-election-unconfirmed',
]
