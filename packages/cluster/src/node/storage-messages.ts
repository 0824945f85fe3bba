/** What an operator is told about each kind of `StorageEvent`. */
export const storageMessages = {
  damaged: 'a file is damaged, and is being rewritten: check the disk',
  'snapshot rejected':
    'a peer sent a corrupt snapshot, which was discarded: if this repeats, restart the leader',
  'snapshot failed':
    'the state cannot be saved, so the log is kept and grows until a command repairs it',
  rejoined:
    "the data directory was damaged, so this node has rejoined as a new member; the old files are in its folder 'damaged': check the disk",
  'old copy replaced':
    "the data directory was an old copy, so this node has rejoined as a new member; the old files are in its folder 'damaged'",
}
