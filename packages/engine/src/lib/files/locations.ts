/** Recognizes the URLs that Volley reads from and writes to. */

/** Whether a location is in a cloud object store: S3, Google Cloud Storage or Azure. `parseCloudUrl` tells them apart. */
export function isCloudUrl(location: string): boolean {
  return /^(?:s3a?|gs|az|abfss?):\/\//i.test(location);
}

export function isHttpUrl(location: string): boolean {
  return /^https?:\/\//i.test(location);
}

export function isRemote(location: string): boolean {
  return isCloudUrl(location) || isHttpUrl(location);
}

/** Removes the user, the password and the query of a URL, which can all hold secrets. Paths are returned unchanged. */
export function withoutSecrets(location: string): string {
  // In an Azure URL, the name before the `@` is that of the container.
  const withoutUser = location.replace(
    /([a-z0-9]:\/\/)(?!(?<=abfss?:\/\/)[a-z0-9$-]+@)(?:[^/?#]*@|[^/:?#]*:(?!\d*(?:[/?#]|$))[^@]*@)/gi,
    "$1",
  );
  return withoutUser.replace(/(https?:\/\/[^?#]*)[?#].*$/is, "$1");
}
