/** Marks the directory of a private network's node. Commands look for it before they load any of the node. */
export const networkFile = 'quorate-network.json'
