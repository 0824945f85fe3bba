/**
 * A file operation that has succeeded. Paths within the node's working directory are relative to it, with `/` as their
 * separator, and all others are absolute. An inode names what the latest `open` with that inode has opened.
 */
export type FileOperation<Data = Uint8Array> =
  /** It creates the file if there is none. */
  | { readonly kind: 'open'; readonly inode: string; readonly path: string }
  /** Without an offset, it appends. */
  | {
      readonly kind: 'write'
      readonly inode: string
      readonly offset?: number
      readonly data: Data
    }
  | { readonly kind: 'truncate'; readonly inode: string; readonly size: number }
  /** Only `msync` has a range. */
  | { readonly kind: 'sync'; readonly inode: string; readonly range?: ByteRange }
  | { readonly kind: 'mkdir' | 'remove'; readonly path: string }
  | { readonly kind: 'rename' | 'link'; readonly from: string; readonly path: string }

/** From `start` up to, but not including, `end`. */
export interface ByteRange {
  readonly start: number
  readonly end: number
}

export type ReportedOperation<Data = Uint8Array> = FileOperation<Data> & {
  /** How many lines of standard output the node had finished in this step. */
  readonly linesBefore: number
  /** The node has waited for the disk already, without blocking. */
  readonly isAsync?: boolean
}

/** The contents of a directory, by relative path. A directory comes before its entries. */
export type FileTree = Map<string, Uint8Array | 'directory'>

/** The real working directory of a node. It is used only while the node is down. */
export interface NodeFiles {
  read(): FileTree
  replace(tree: FileTree): void
}
