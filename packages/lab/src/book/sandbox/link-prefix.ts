/** How the fragment of a link to a run begins. The page needs to know that before it loads the sandbox. */
export const runPrefix = '#run='
