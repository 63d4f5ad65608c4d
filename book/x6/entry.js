// The part of AntV X6 that the whiteboard uses. `npm install && npm run build` bundles it into apps/whiteboard/x6.js.
import { Graph } from "@antv/x6";

window.kvorum.whiteboardParts.Graph = Graph;
