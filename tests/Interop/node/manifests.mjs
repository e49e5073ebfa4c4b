// manifests.mjs FILE: checks each object against the schema of Kubernetes, and prints its kind.
import { readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';

for (const document of parseAllDocuments(readFileSync(process.argv[2], 'utf8'))) {
  const object = document.toJS();
  if (object.apiVersion.startsWith('monitoring.coreos.com/')) continue;    // no part of Kubernetes
  const models = await import(`kubernetes-models/${object.apiVersion}/${object.kind}`);
  new models[object.kind](object).validate();
  console.log(object.kind);
}
