import { pageToken } from './page-token.ts'

/** A file that `quorate lab FILE` serves beside the page. */
export async function servedFile(path: string): Promise<File> {
  const [, name] = /^opened\/(?!\.+$)([\w.-]+)$/.exec(path) ?? []
  if (!name)
    throw new Error(
      `the address names the file '${path}', which is not one that quorate lab serves`,
    )
  const response = await fetch(pageToken ? `${path}?token=${encodeURIComponent(pageToken)}` : path)
  if (response.status === 401) throw new Error((await response.text()).trim())
  if (!response.ok)
    throw new Error(`${name} is not served here: open the file itself, or run quorate lab with it`)
  return new File([await response.blob()], name)
}
