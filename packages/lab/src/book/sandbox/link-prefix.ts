/**
 * How the fragment of a link to a run begins, also after a chat program has encoded it. The page needs to know that
 * before it loads the sandbox.
 */
export const runPrefix = /^#run(=|%3d)/i
