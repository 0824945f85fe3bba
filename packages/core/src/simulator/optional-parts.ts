// `#simulator-parts`: what few runs need. The lab downloads it on demand (see package.json).

export { fastPathDriverOf } from './fast-path/fast-path-driver.ts'
export { lyingNodesOf } from './lies/lying-nodes.ts'
