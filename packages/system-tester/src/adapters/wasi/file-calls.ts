import * as fs from 'node:fs'
import { resolve } from 'node:path'
import { errno, type GuestMemory, type SystemCall } from './guest-memory.ts'
import { fail, type OpenFile, type OpenFiles } from './open-files.ts'
import type { RealFile } from './real-file.ts'

const fileTypes = { unknown: 0, directory: 3, regular: 4 }

/** The calls for the standard streams and for files. */
export function fileCalls(memory: GuestMemory, files: OpenFiles): Record<string, SystemCall> {
  const calls = {
    ...descriptorCalls(memory, files),
    ...preopenCalls(memory, files),
    ...pathCalls(memory, files),
  }
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, withErrno(call)]))
}

function descriptorCalls(memory: GuestMemory, files: OpenFiles) {
  const realOf = (fd: number) => files.get(fd).real ?? fail('EINVAL')
  const atOffset =
    (call: 'readAt' | 'writeAt') =>
    (fd: number, vectors: number, count: number, offset: bigint, result: number) => {
      let position = Number(offset)
      const total = memory.transfer(vectors, count, (buffer) => {
        const length = realOf(fd)[call](buffer, position)
        position += length
        return length
      })
      memory.setUint32(result, total)
    }
  return {
    fd_read(fd: number, vectors: number, count: number, result: number) {
      const length = memory.transfer(vectors, count, (buffer) => files.get(fd).read(buffer))
      if (length < 0) return errno.EAGAIN
      return memory.setUint32(result, length)
    },
    fd_write(fd: number, vectors: number, count: number, result: number) {
      const length = memory.transfer(vectors, count, (buffer) => files.get(fd).write(buffer))
      memory.setUint32(result, length)
    },
    fd_seek(fd: number, offset: bigint, whence: number, result: number) {
      const file = files.get(fd)
      const origins = [0, file.position, fs.fstatSync(realOf(fd).descriptor).size]
      file.position = (origins[whence] ?? fail('EINVAL')) + Number(offset)
      memory.setUint64(result, BigInt(file.position))
    },
    fd_close: (fd: number) => files.close(fd),
    fd_pread: atOffset('readAt'),
    fd_pwrite: atOffset('writeAt'),
    fd_tell: (fd: number, result: number) => memory.setUint64(result, BigInt(realOf(fd).position)),
    fd_sync: (fd: number) => files.get(fd).real?.sync(),
    fd_datasync: (fd: number) => files.get(fd).real?.sync(),
    fd_readdir(fd: number, address: number, length: number, cookie: bigint, result: number) {
      const entries = directoryEntries(realOf(fd), cookie)
      memory.setUint32(result, Buffer.concat(entries).copy(memory.bytes(address, length)))
    },
    fd_fdstat_get(fd: number, result: number) {
      const file = files.get(fd)
      const allRights = 0xff
      const stat = memory.bytes(result, 24).fill(0, 0, 8).fill(allRights, 8)
      stat[0] = typeOf(statsOf(file))
      stat.writeUInt16LE(file.flags, 2)
    },
    fd_fdstat_set_flags(fd: number, flags: number) {
      files.get(fd).flags = flags
    },
    fd_filestat_get: (fd: number, result: number) =>
      putStats(memory, result, statsOf(files.get(fd))),
    fd_filestat_set_size: (fd: number, size: bigint) => realOf(fd).truncate(Number(size)),
  }
}

function preopenCalls(memory: GuestMemory, files: OpenFiles) {
  const nameOf = (fd: number) => files.get(fd).preopenName ?? fail('EBADF')
  return {
    fd_prestat_get(fd: number, result: number) {
      memory.setUint32(result, 0)
      memory.setUint32(result + 4, Buffer.byteLength(nameOf(fd)))
    },
    fd_prestat_dir_name: (fd: number, result: number, length: number) =>
      void memory.bytes(result, length).write(nameOf(fd)),
  }
}

function pathCalls(memory: GuestMemory, files: OpenFiles) {
  type Path = [fd: number, address: number, length: number]
  type Opening = [oflags: number, rights: bigint, inherited: bigint, flags: number, result: number]
  const pathOf = (...[fd, address, length]: Path): string =>
    resolve(files.get(fd).path ?? fail('ENOTDIR'), memory.bytes(address, length).toString())
  const changeName =
    (kind: 'mkdir' | 'remove', change: (path: string) => void) =>
    (...path: Path) => {
      change(pathOf(...path))
      files.note?.({ kind, path: pathOf(...path) })
    }
  const addName = (kind: 'rename' | 'link', from: string, path: string) => {
    if (kind === 'rename') fs.renameSync(from, path)
    else fs.linkSync(from, path)
    files.note?.({ kind, from, path })
  }
  return {
    path_open(fd: number, _lookup: number, address: number, length: number, ...rest: Opening) {
      const [oflags, rights, , flags, result] = rest
      memory.setUint32(result, files.open(pathOf(fd, address, length), oflags, rights, flags))
    },
    path_filestat_get(
      fd: number,
      _lookup: number,
      address: number,
      length: number,
      result: number,
    ) {
      putStats(memory, result, fs.statSync(pathOf(fd, address, length)))
    },
    // Files have no times here.
    path_filestat_set_times: () => errno.success,
    path_create_directory: changeName('mkdir', fs.mkdirSync),
    path_remove_directory: changeName('remove', fs.rmdirSync),
    path_unlink_file: changeName('remove', fs.unlinkSync),
    path_rename: (fd: number, address: number, length: number, ...to: Path) =>
      addName('rename', pathOf(fd, address, length), pathOf(...to)),
    path_link: (fd: number, _lookup: number, address: number, length: number, ...to: Path) =>
      addName('link', pathOf(fd, address, length), pathOf(...to)),
  }
}

/** The entries after a cookie, by name, as WASI's `dirent` with the name behind it. */
function directoryEntries(directory: RealFile, cookie: bigint): Buffer[] {
  // A program may remove entries while it reads them, so the cookies refer to the first listing.
  if (cookie === 0n) directory.names = fs.readdirSync(directory.path).sort()
  return directory.names.slice(Number(cookie)).flatMap((name, index) => {
    const stats = fs.statSync(resolve(directory.path, name), { throwIfNoEntry: false })
    const header = Buffer.alloc(24)
    header.writeBigUInt64LE(cookie + BigInt(index + 1), 0)
    header.writeBigUInt64LE(BigInt(stats?.ino ?? 0), 8)
    header.writeUInt32LE(Buffer.byteLength(name), 16)
    header[20] = typeOf(stats)
    return stats ? [header, Buffer.from(name)] : []
  })
}

function statsOf({ path, real }: OpenFile): fs.Stats | undefined {
  if (real) return fs.fstatSync(real.descriptor)
  return path === undefined ? undefined : fs.statSync(path)
}

function typeOf(stats: fs.Stats | undefined): number {
  if (stats === undefined) return fileTypes.unknown
  return stats.isDirectory() ? fileTypes.directory : fileTypes.regular
}

/** The file's times are left at 0, since the real ones would differ from run to run. */
function putStats(memory: GuestMemory, address: number, stats: fs.Stats | undefined): void {
  const bytes = memory.bytes(address, 64).fill(0)
  bytes.writeBigUInt64LE(BigInt(stats?.ino ?? 0), 8)
  bytes[16] = typeOf(stats)
  bytes.writeBigUInt64LE(BigInt(stats?.size ?? 0), 32)
}

function withErrno(call: (...args: never[]) => unknown): SystemCall {
  return (...args) => {
    try {
      return (Reflect.apply(call, undefined, args) as number | undefined) ?? errno.success
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === undefined) throw error
      return errno[code as keyof typeof errno] ?? errno.EIO
    }
  }
}
