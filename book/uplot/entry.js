// The chart library of the whiteboard page. `npm run build` bundles it into book/generated.
// The build sets uPlot's locale to en-US, because uPlot fails to load if the browser reports an invalid one, such as "C".
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";

window.kvorum.Plot = uPlot;
